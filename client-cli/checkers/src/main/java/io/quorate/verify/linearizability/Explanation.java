package io.quorate.verify.linearizability;

import io.quorate.verify.Anomaly;
import io.quorate.verify.Operation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Explains why a key is not linearizable. A prefix of a linearizable history is linearizable
 * (Herlihy and Wing 1990, section 2.3), so a binary search can find the first response that breaks
 * linearizability. The explanation shows this response, the tail of a linearization of the
 * operations that completed before it, and the operations that were concurrent with it.
 */
record Explanation(
        String key, Linearizability.Models models, List<Operation> operations, long stepsMax) {

    /** The most concurrent operations to show beside the one that breaks linearizability. */
    private static final int UNDER_WAY_MAX = 20;

    Explanation {
        operations = operations.stream().filter(operation -> !operation.isFail()).toList();
    }

    Anomaly anomaly() {
        List<Operation> replies =
                operations.stream()
                        .filter(Operation::isOk)
                        .sorted(Comparator.comparingLong(Operation::completed))
                        .toList();
        int low = 0;
        int high = replies.size() - 1;
        while (low < high) {
            int middle = (low + high) / 2;
            boolean isWell = search(replies.get(middle).completed()).run() != Search.End.NONE;
            if (isWell) low = middle + 1;
            else high = middle;
        }
        return explain(replies.get(low));
    }

    private Search<?> search(long event) {
        List<Operation> before = new ArrayList<>();
        for (Operation operation : operations) {
            if (operation.invoked() < event) before.add(operation.asOf(event));
        }
        return new Search<>(models.of(key, before), before, stepsMax);
    }

    private Anomaly explain(Operation culprit) {
        Search<?> search = search(culprit.completed() - 1);
        search.run();
        List<Operation> tail = search.longestTail();
        StringBuilder text = new StringBuilder();
        text.append("key ").append(key).append(" is linearizable until #").append(culprit.id());
        text.append(" is answered. An order of what was answered before ends");
        text.append(tail.isEmpty() ? " before it began" : "");
        for (Operation operation : tail) text.append("\n    ").append(operation);
        text.append("\n  and leaves ").append(search.longestState());
        text.append(". What does not fit, and what was under way at the same time:");
        return new Anomaly("not linearizable", text.toString(), window(culprit));
    }

    /** The operation that breaks linearizability, and the operations concurrent with it. */
    private List<Operation> window(Operation culprit) {
        Set<Operation> window = new LinkedHashSet<>();
        window.add(culprit);
        for (Operation operation : operations) {
            if (window.size() > UNDER_WAY_MAX) break;
            boolean isInFlight =
                    operation.invoked() < culprit.completed()
                            && operation.completed() > culprit.invoked();
            if (isInFlight) window.add(operation);
        }
        return new ArrayList<>(window);
    }
}
