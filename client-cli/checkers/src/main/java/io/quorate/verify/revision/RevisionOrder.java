package io.quorate.verify.revision;

import io.quorate.verify.Anomaly;
import io.quorate.verify.History;
import io.quorate.verify.Level;
import io.quorate.verify.Operation;
import io.quorate.verify.Verdict;
import io.quorate.verify.linearizability.Linearizability;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Checks a history by the revisions in its responses, in O(n log n):
 *
 * <ol>
 *   <li>The revisions give one total order: no two writes share a revision, and no write has two.
 *   <li>That order agrees with real time: an operation that began after another completed does not
 *       come before it. Reads weaker than linearizable are exempt.
 *   <li>A replay in that order gives the same responses as the store.
 * </ol>
 *
 * A write with an unknown outcome gets its revision from the responses that show it. If none does,
 * it may take any one unused revision after its invocation, and the replay applies it only where a
 * response needs it. Three things are not exact. An unused revision may be assigned to such writes
 * of several keys. A counter with unknown adds is only checked against the bounds that they allow.
 * And if the replay cannot explain a key with unknown conditional puts, {@link Linearizability}
 * decides it, with the operations ordered by revision.
 */
public final class RevisionOrder {

    /** The most anomalies to report. Later ones are usually consequences of the first few. */
    public static final int ANOMALIES_MAX = 20;

    private RevisionOrder() {}

    /** Checks all operations that are not known to have failed. */
    public static Verdict check(History history) {
        var placement = new Placement(history);
        for (Operation operation : history.operations()) checkRealTime(operation, placement);
        var replay = new Replay(history, placement);
        replay.run();
        List<Anomaly> anomalies = placement.anomalies();
        int reported = Math.min(anomalies.size(), ANOMALIES_MAX);
        Verdict verdict = Verdict.of(history.size(), anomalies.subList(0, reported));
        if (replay.doubtful().isEmpty()) return verdict;
        var narrowing = new IntervalNarrower(history, placement);
        for (String key : replay.doubtful()) {
            Verdict searched = Linearizability.check(history, key, narrowing::of);
            // The verdict already counts this key's operations, so a successful search adds 0.
            verdict = verdict.and(searched.holds() ? new Verdict.Holds(0) : searched);
        }
        return verdict;
    }

    /** Compares an operation with the highest revision that was returned before it began. */
    private static void checkRealTime(Operation operation, Placement placement) {
        Level level = operation.invocation().readLevel().orElse(Level.LINEARIZABLE);
        Optional<Operation> highest = placement.highestBefore(operation);
        long revision = placement.revisionOf(operation);
        if (level != Level.LINEARIZABLE || highest.isEmpty() || revision < 0) return;
        long floor = highest.get().revision();
        boolean isWrite = operation.mayHaveWritten();
        if (isWrite ? revision > floor : revision >= floor) return;
        String why = "although revision " + floor + " had been answered before it began";
        String name = isWrite ? "write in the past" : "stale read";
        placement.report(name, "revision " + revision + ", " + why, highest.get(), operation);
    }

    /**
     * Returns a function that narrows each operation's time interval, so that the intervals lie in
     * revision order. This speeds up {@link Linearizability}. Use the function only on a history
     * that {@linkplain #check passes the revision check}.
     */
    public static UnaryOperator<Operation> places(History history) {
        return new IntervalNarrower(history, new Placement(history))::of;
    }
}
