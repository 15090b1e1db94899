package io.quorate.core.dynamo;

import io.quorate.core.causal.Dots;
import io.quorate.core.causal.RowCodec;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The node clock: a replica's version vector over all writes of its ring.
 *
 * @param seen the dots whose effect is in its rows
 * @param listed those of them whose keys it can still look up
 * @param closed those of them that no holder had, and that therefore count as never given. Only the
 *     newest runs are remembered
 * @param pruned those of them for which it keeps nothing for the sake of other replicas
 * @param strays includes the dot of every sibling in its rows that is not among those seen
 */
public record Clock(Dots seen, Dots listed, Dots closed, Dots pruned, Dots strays) {

    static final Clock NONE = new Clock(Dots.NONE, Dots.NONE, Dots.NONE, Dots.NONE, Dots.NONE);

    /** Each start of a replica closes one run, and each journal entry has them all. */
    private static final int CLOSED_RUNS_MAX = 64;

    public Clock {
        strays = strays.beyond(seen);
    }

    /** The dots that another replica can only get by a full sync over all rows. */
    Dots unlisted() {
        return seen.without(listed).without(closed);
    }

    Clock listing(Dots dots) {
        return new Clock(seen.with(dots), listed.with(dots), closed, pruned, strays);
    }

    Clock seeing(Dots dots) {
        return new Clock(seen.with(dots), listed, closed, pruned, strays);
    }

    Clock closing(Dots gaps) {
        List<Dots.Run> newest =
                closed.with(gaps.without(seen)).runs().stream()
                        .sorted(Comparator.comparingLong(run -> -run.first().life()))
                        .limit(CLOSED_RUNS_MAX)
                        .toList();
        return new Clock(seen.with(gaps), listed, Dots.of(newest), pruned, strays);
    }

    Clock pruning(Dots dots) {
        return new Clock(seen, listed.without(dots), closed, pruned.with(dots), strays);
    }

    Clock withStrays(Dots dots) {
        return new Clock(seen, listed, closed, pruned, dots);
    }

    /** A clock that claims nothing, for the same rows. */
    Clock forgotten() {
        return NONE.withStrays(strays.with(seen.gapless()));
    }

    /**
     * The closed dots that must have been given, and so were lost with a disk: those before a
     * surviving dot of their incarnation, and those with which a run of a session's floor ends.
     */
    Dots lost(Dots floor) {
        List<Dots.Run> lost = new ArrayList<>();
        for (Dots.Run run : closed.runs()) {
            if (!run.endsALife()) lost.add(run.inLastLife());
        }
        for (Dots.Run run : floor.runs()) {
            if (!run.endsALife() && closed.covers(run.last())) lost.add(run.inLastLife());
        }
        return Dots.of(lost).within(closed);
    }

    boolean hasLost(Dots floor) {
        return !floor.isEmpty() && floor.meets(lost(floor));
    }

    /** Whether it can be decoded again. */
    boolean fits() {
        int runs = seen.runCount() + listed.runCount() + pruned.runCount() + strays.runCount();
        return runs + closed.runCount() <= RowCodec.RUNS_MAX;
    }
}
