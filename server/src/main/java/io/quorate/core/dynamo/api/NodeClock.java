package io.quorate.core.dynamo.api;

import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RowCodec;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The node clock: a replica's version vector over all writes of its ring, as sets of dots (write
 * ids).
 *
 * @param seen the dots whose effect is in its rows
 * @param listed the seen dots whose keys are still in the change list (the index from dots to keys)
 * @param closed the seen dots that no replica had, and that count as never issued. Only the newest
 *     ranges are kept
 * @param pruned the seen dots for which no repair data is kept for other replicas
 * @param strays covers the dot of every stored sibling that is not in {@code seen}
 */
public record NodeClock(DotSet seen, DotSet listed, DotSet closed, DotSet pruned, DotSet strays) {

    public static final NodeClock NONE =
            new NodeClock(DotSet.NONE, DotSet.NONE, DotSet.NONE, DotSet.NONE, DotSet.NONE);

    /**
     * The most ranges kept in {@code closed}, the write ids that count as never issued. Each start
     * of a replica adds one, and every WAL entry contains them all.
     */
    private static final int CLOSED_RUNS_MAX = 64;

    public NodeClock {
        strays = strays.runsNotCoveredBy(seen);
    }

    /** The dots that another replica can only get by a full sync over all rows. */
    public DotSet unlisted() {
        return seen.without(listed).without(closed);
    }

    public NodeClock withListed(DotSet dots) {
        return new NodeClock(seen.with(dots), listed.with(dots), closed, pruned, strays);
    }

    public NodeClock withSeen(DotSet dots) {
        return new NodeClock(seen.with(dots), listed, closed, pruned, strays);
    }

    public NodeClock withClosed(DotSet gaps) {
        List<DotSet.Run> newest =
                closed.with(gaps.without(seen)).runs().stream()
                        .sorted(Comparator.comparingLong(run -> -run.first().incarnation()))
                        .limit(CLOSED_RUNS_MAX)
                        .toList();
        return new NodeClock(seen.with(gaps), listed, DotSet.of(newest), pruned, strays);
    }

    public NodeClock withPruned(DotSet dots) {
        return new NodeClock(seen, listed.without(dots), closed, pruned.with(dots), strays);
    }

    public NodeClock withStrays(DotSet dots) {
        return new NodeClock(seen, listed, closed, pruned, dots);
    }

    /**
     * A clock that has seen nothing. All dots of the existing rows become strays (stored, but not
     * counted as seen).
     */
    public NodeClock reset() {
        return NONE.withStrays(strays.with(seen.gapless()));
    }

    /**
     * The closed dots (write ids that no replica has) that must have been issued, and so were lost
     * with a disk. These are the ones before a surviving dot from the same start of a replica, and
     * those that end a range of the session's dots in {@code floor}.
     */
    public DotSet lost(DotSet floor) {
        List<DotSet.Run> lost = new ArrayList<>();
        for (DotSet.Run run : closed.runs()) {
            if (!run.endsIncarnation()) lost.add(run.inLastIncarnation());
        }
        for (DotSet.Run run : floor.runs()) {
            if (!run.endsIncarnation() && closed.covers(run.last()))
                lost.add(run.inLastIncarnation());
        }
        return DotSet.of(lost).intersect(closed);
    }

    public boolean hasLost(DotSet floor) {
        return !floor.isEmpty() && floor.intersects(lost(floor));
    }

    /** Whether this clock has few enough runs to be decoded. */
    public boolean fits() {
        int runs = seen.runCount() + listed.runCount() + pruned.runCount() + strays.runCount();
        return runs + closed.runCount() <= RowCodec.RUNS_MAX;
    }
}
