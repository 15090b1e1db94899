package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Ring;

import java.util.OptionalInt;

/** The metadata that a member stores about its rows. It changes in one batch with them. */
public record Ledger(Ring ring, Standing standing, Clock clock, Totals totals, Burden burden) {

    /** How far the rows can be trusted. */
    public sealed interface Standing {

        /** They have every write that was acknowledged for this seat. */
        record Joined(int seat) implements Standing {}

        /** They agree with the clock, but may lack acknowledged writes. */
        record Incomplete() implements Standing {}

        /** Some of them are wrong or gone. */
        record Damaged() implements Standing {}
    }

    /** The change list and the hints that the member stores for other replicas. */
    public record Burden(long changesBytes, long hints, long hintBytes) {}

    /** The metadata of an empty store. An initial replica serves at once, so a new keyspace waits for nobody. */
    public static Ledger first(Ring ring, NodeId self) {
        int seat = ring.seatOf(self).orElse(Dot.SEATS_MAX);
        boolean isFounder = seat < ring.settings().copies();
        Standing standing = isFounder ? new Standing.Joined(seat) : new Standing.Incomplete();
        return new Ledger(ring, standing, Clock.NONE, Totals.NONE, new Burden(0, 0, 0));
    }

    Condition condition(NodeId self) {
        OptionalInt seat = ring.seatOf(self);
        if (seat.isEmpty()) return Condition.OUTSIDE;
        if (standing instanceof Standing.Damaged) return Condition.DAMAGED;
        if (!ring.stage(seat.getAsInt()).isReplica()) return Condition.LEAVING;
        return hasJoined(self) ? Condition.SERVING : Condition.JOINING;
    }

    /** Whether a holder has served in its seat, and has lost nothing since. */
    boolean hasJoined(NodeId self) {
        return ring.seatOf(self).stream()
                .anyMatch(seat -> standing.equals(new Standing.Joined(seat)));
    }

    /** The metadata of a store from a backup. Its rows are all that the restored ring has. */
    public Ledger restored(Ring restored) {
        boolean isDamaged = standing instanceof Standing.Damaged;
        return with(restored).with(isDamaged ? standing : new Standing.Joined(Dot.SEATS_MAX));
    }

    /**
     * The metadata under a later ring. The first replicas after a restore all begin with the rows of the backup,
     * so they serve at once, like initial replicas. Any later one may have missed writes.
     */
    Ledger under(Ring next, NodeId self) {
        int seat = next.seatOf(self).orElse(Integer.MAX_VALUE);
        boolean isFounder =
                ring.holders().isEmpty()
                        && standing instanceof Standing.Joined
                        && seat < ring.seats().size() + ring.settings().copies();
        return with(next).with(isFounder ? new Standing.Joined(seat) : standing);
    }

    Ledger with(Ring next) {
        return new Ledger(next, standing, clock, totals, burden);
    }

    Ledger with(Standing next) {
        return new Ledger(ring, next, clock, totals, burden);
    }

    Ledger with(Clock next) {
        return new Ledger(ring, standing, next, totals, burden);
    }

    Ledger with(Totals next) {
        return new Ledger(ring, standing, clock, next, burden);
    }

    private Ledger with(Burden next) {
        return new Ledger(ring, standing, clock, totals, next);
    }

    Ledger addingChanges(long bytes) {
        return with(new Burden(burden.changesBytes + bytes, burden.hints, burden.hintBytes));
    }

    Ledger addingHints(int count, long bytes) {
        return with(
                new Burden(burden.changesBytes, burden.hints + count, burden.hintBytes + bytes));
    }
}
