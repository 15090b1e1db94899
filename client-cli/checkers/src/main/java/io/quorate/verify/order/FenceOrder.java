package io.quorate.verify.order;

import io.quorate.verify.Anomaly;
import io.quorate.verify.History;
import io.quorate.verify.Invocation;
import io.quorate.verify.Operation;
import io.quorate.verify.Verdict;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks that the holders of one lock write one after the other, and that none writes after losing
 * the lock. Each put is guarded by the holder's fencing token, and its value contains the token.
 */
public final class FenceOrder {

    private static final Pattern HELD = Pattern.compile("held-(\\d{1,18})-\\d+");
    private static final String ENDED = "ended-";

    private FenceOrder() {}

    /**
     * The value that a client puts while it holds the lock.
     *
     * @param fence the fencing token, which is higher for each later holder
     * @param write the number of this write among the holder's writes
     */
    public static String whileHeld(long fence, int write) {
        return "held-" + fence + "-" + write;
    }

    /**
     * The value that a client writes when it deliberately uses the fencing token of a lock that it
     * no longer holds. A correct store refuses that write.
     */
    public static String afterEnd(long fence) {
        return ENDED + fence;
    }

    /** Whether a correct store refuses the operation. */
    public static boolean mustFail(Operation operation) {
        return value(operation).startsWith(ENDED);
    }

    /** Checks a history. It must contain only writes, all guarded by the same lock. */
    public static Verdict check(History history) {
        List<Operation> writes = new ArrayList<>(history.only(Operation::isOk).operations());
        writes.sort(Comparator.comparingLong(Operation::revision));
        List<Anomaly> anomalies = new ArrayList<>();
        var byFence = new TreeMap<Long, Operation>();
        for (Operation write : writes) {
            if (mustFail(write)) {
                String why = "the write was done although its lock had ended";
                anomalies.add(new Anomaly("stale fence", why, List.of(write)));
            }
            Matcher held = HELD.matcher(value(write));
            if (!held.matches()) continue;
            long fence = Long.parseLong(held.group(1));
            byFence.put(fence, write);
            if (fence == byFence.lastKey()) continue;
            Operation later = byFence.lastEntry().getValue();
            String why = "an earlier holder of the lock wrote after a later one";
            anomalies.add(new Anomaly("two holders", why, List.of(later, write)));
        }
        return Verdict.of(history.size(), anomalies);
    }

    private static String value(Operation operation) {
        return operation.invocation() instanceof Invocation.Put put ? put.value() : "";
    }
}
