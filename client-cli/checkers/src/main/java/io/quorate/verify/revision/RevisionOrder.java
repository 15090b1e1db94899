package io.quorate.verify.revision;

import io.quorate.verify.Anomaly;
import io.quorate.verify.History;
import io.quorate.verify.Operation;
import io.quorate.verify.Verdict;
import io.quorate.verify.linearizability.Linearizability;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Checks a history by the revisions in its replies, in O(n log n):
 *
 * <ol>
 *   <li>The revisions give one total order: no two writes share a revision, and no write has two.
 *   <li>That order agrees with real time: an operation that began after another completed does not
 *       come before it. Reads of a lower level than linearizable are exempt.
 *   <li>A replay in that order gives the same responses as the store.
 * </ol>
 *
 * Replies that show a write with an unknown outcome give it its place. A write that no reply shows
 * may have any free revision after its invocation, once, and the replay places it only where a
 * reply needs it. Three things are not exact. A free revision may serve unknown writes of several
 * keys. A counter with unknown adds is only checked against the bounds that they allow. And if the
 * replay cannot explain a key with unknown conditional puts, {@link Linearizability} decides it,
 * with each operation at the place of its revision.
 */
public final class RevisionOrder {

    /** How many anomalies to report: the first few explain the others. */
    public static final int ANOMALIES_MAX = 20;

    private RevisionOrder() {}

    /** Checks all operations that are not known to have failed. */
    public static Verdict check(History history) {
        Placement placement = Placement.of(history);
        List<Anomaly> anomalies = placement.anomalies();
        new RealTime(history, placement, anomalies).check();
        Replay replay = new Replay(history, placement, anomalies);
        replay.run();
        int reported = Math.min(anomalies.size(), ANOMALIES_MAX);
        Verdict verdict = Verdict.of(history.size(), anomalies.subList(0, reported));
        if (replay.doubtful().isEmpty()) return verdict;
        IntervalNarrower narrowing = new IntervalNarrower(history, placement, replay.floors());
        for (String key : replay.doubtful()) {
            Verdict searched = Linearizability.check(history, key, narrowing::of);
            // What was counted already is not counted again.
            verdict = verdict.and(searched.holds() ? new Verdict.Holds(0) : searched);
        }
        return verdict;
    }

    /**
     * The places that the revisions give to the operations, as a help for {@link Linearizability}.
     * An order that it finds with these places counts only if the history {@linkplain #check is
     * right by its revisions}.
     */
    public static UnaryOperator<Operation> places(History history) {
        Placement placement = Placement.of(history);
        Replay replay = new Replay(history, placement, new ArrayList<>());
        replay.run();
        return new IntervalNarrower(history, placement, replay.floors())::of;
    }
}
