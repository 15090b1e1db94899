package io.quorate.core.dynamo.api;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Ring;

import java.util.OptionalInt;

/** A member's metadata about its rows. The metadata and the rows change in one atomic write. */
public record RingMetadata(
        Ring ring, DataState dataState, NodeClock clock, RowTotals totals, RepairBacklog backlog) {

    /** Whether this replica's rows are complete, incomplete or corrupt. */
    public sealed interface DataState {

        /** The replica has joined the ring in slot {@code seat}, and has all writes it needs. */
        record Joined(int seat) implements DataState {}

        /** The rows are intact, but may lack acknowledged writes. */
        record Incomplete() implements DataState {}

        /** Some rows are corrupt or missing. */
        record Corrupt() implements DataState {}
    }

    /**
     * The sizes of the change list (the index from write ids to keys) and of the hints that the
     * member stores for other replicas.
     */
    public record RepairBacklog(long changesBytes, long hints, long hintBytes) {}

    /**
     * The metadata of an empty store. An initial replica counts as joined, so a new keyspace serves
     * at once.
     */
    public static RingMetadata initial(Ring ring, NodeId self) {
        int seat = ring.seatOf(self).orElse(Dot.SEATS_MAX);
        boolean isFounder = seat < ring.founders();
        DataState dataState = isFounder ? new DataState.Joined(seat) : new DataState.Incomplete();
        return new RingMetadata(
                ring, dataState, NodeClock.NONE, RowTotals.NONE, new RepairBacklog(0, 0, 0));
    }

    public ReplicaCondition condition(NodeId self) {
        OptionalInt seat = ring.seatOf(self);
        if (seat.isEmpty()) return ReplicaCondition.OUTSIDE;
        if (dataState instanceof DataState.Corrupt) return ReplicaCondition.DAMAGED;
        if (!ring.stage(seat.getAsInt()).isReplica()) return ReplicaCondition.LEAVING;
        return hasJoined(self) ? ReplicaCondition.SERVING : ReplicaCondition.JOINING;
    }

    /** Whether this member has finished joining as a replica, and has lost no data since. */
    public boolean hasJoined(NodeId self) {
        return dataState instanceof DataState.Joined(int seat)
                && ring.seatOf(self).equals(OptionalInt.of(seat));
    }

    /** The metadata after a restore. The rows count as complete, unless marked as corrupt. */
    public RingMetadata restored(Ring restored) {
        boolean isCorrupt = dataState instanceof DataState.Corrupt;
        return with(restored).with(isCorrupt ? dataState : new DataState.Joined(Dot.SEATS_MAX));
    }

    /**
     * A copy of this metadata with a newer version of the ring (replica set). After a restore from
     * a backup, this node may serve at once if it is one of the keyspace's initial replicas,
     * because they all start with the backup's rows. A replica added later may have missed writes,
     * and must catch up first.
     */
    public RingMetadata withNewRing(Ring next, NodeId self) {
        int seat = next.seatOf(self).orElse(Integer.MAX_VALUE);
        boolean isFounder =
                ring.holders().isEmpty()
                        && dataState instanceof DataState.Joined
                        && seat < ring.seats().size() + ring.settings().copies();
        return with(next).with(isFounder ? new DataState.Joined(seat) : dataState);
    }

    public RingMetadata withoutRows() {
        var onlyHints = new RepairBacklog(0, backlog.hints, backlog.hintBytes);
        return new RingMetadata(
                ring, new DataState.Incomplete(), NodeClock.NONE, RowTotals.NONE, onlyHints);
    }

    RingMetadata with(Ring next) {
        return new RingMetadata(next, dataState, clock, totals, backlog);
    }

    public RingMetadata with(DataState next) {
        return new RingMetadata(ring, next, clock, totals, backlog);
    }

    public RingMetadata with(NodeClock next) {
        return new RingMetadata(ring, dataState, next, totals, backlog);
    }

    public RingMetadata with(RowTotals next) {
        return new RingMetadata(ring, dataState, clock, next, backlog);
    }

    private RingMetadata with(RepairBacklog next) {
        return new RingMetadata(ring, dataState, clock, totals, next);
    }

    public RingMetadata plusChanges(long bytes) {
        return with(
                new RepairBacklog(backlog.changesBytes + bytes, backlog.hints, backlog.hintBytes));
    }

    /** The sums stop at 0, because a salvaged store may hold hints that they do not count. */
    public RingMetadata plusHints(int count, long bytes) {
        long hints = Math.max(0, backlog.hints + count);
        long hintBytes = Math.max(0, backlog.hintBytes + bytes);
        return with(new RepairBacklog(backlog.changesBytes, hints, hintBytes));
    }

    public RingMetadata withoutHints() {
        return with(new RepairBacklog(backlog.changesBytes, 0, 0));
    }
}
