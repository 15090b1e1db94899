package io.quorate.core.dynamo.api;

import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RowCodec;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A replica's version vector over all writes of its keyspace, as sets of dots (write ids).
 *
 * @param seen the writes whose effect is in the replica's rows
 * @param listed the seen writes that are still in the change list, the index from ids to keys
 * @param closed the most recent ids that are known to be unused. No replica has a write with such
 *     an id, so these ids were added to {@code seen} to fill its gaps
 * @param pruned the seen writes whose tombstones and change list entries may be dropped
 * @param strays the ids of values that are in the rows but not in {@code seen}; may also contain
 *     other ids
 */
public record NodeClock(DotSet seen, DotSet listed, DotSet closed, DotSet pruned, DotSet strays) {

    public static final NodeClock NONE =
            new NodeClock(DotSet.NONE, DotSet.NONE, DotSet.NONE, DotSet.NONE, DotSet.NONE);

    /**
     * The most ranges of never-used write ids that are remembered. Each restart of a replica skips
     * some ids and so adds a range. Every WAL entry contains all the ranges.
     */
    private static final int CLOSED_RUNS_MAX = 64;

    public NodeClock {
        strays = strays.runsNotCoveredBy(seen);
    }

    /**
     * The ids of writes that this replica has seen, but that are missing from its change list (the
     * index from write ids to keys). Another replica can get those writes only by a full sync over
     * all rows.
     */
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
     * Returns a clock with an empty version vector. Rows from the writes seen so far may still be
     * stored, so the new clock remembers those writes' ids separately, in {@code strays}.
     */
    public NodeClock reset() {
        return NONE.withStrays(strays.with(seen.gapless()));
    }

    /**
     * The ids of the writes that were lost in a disk failure: ids that were issued, but whose write
     * no replica has. An id was surely issued if the same replica process issued a later id, or if
     * it is the last id of a range in {@code floor}.
     *
     * @param floor the write ids that a client session depends on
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

    /** Whether the number of write id ranges is within the limit that the decoder accepts. */
    public boolean fits() {
        int runs = seen.runCount() + listed.runCount() + pruned.runCount() + strays.runCount();
        return runs + closed.runCount() <= RowCodec.RUNS_MAX;
    }
}
