package io.quorate.core.dynamo.api;

import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;

import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one member knows of a ring. Immutable.
 *
 * @param awaitsRecovery whether the replica has merged all others, and found none complete
 * @param keys the keys with a value on this member
 * @param conflicts the keys with more than one value; 0 for counters and sets
 * @param bytes the size of the keys and their values
 * @param changes the writes in the change list, kept because a replica may lack them
 * @param changesBytes the approximate size of that list
 * @param peers the other members that hold rows, if this member holds any
 * @param counts event counters since this process started
 * @param seen the writes whose effect is in this member's rows
 */
public record RingStatus(
        Ring ring,
        ReplicaCondition condition,
        boolean awaitsRecovery,
        long keys,
        long conflicts,
        long bytes,
        long changes,
        long changesBytes,
        long hints,
        long hintBytes,
        List<Peer> peers,
        Map<Count, Long> counts,
        DotSet seen) {

    /** Builds a member's status from its metadata. Statistics not in {@code counted} are 0. */
    public static RingStatus of(
            RingMetadata metadata,
            ReplicaCondition condition,
            boolean awaitsRecovery,
            List<Peer> peers,
            Map<Count, Long> counted) {
        Map<Count, Long> counts = new EnumMap<>(Count.class);
        for (Count kind : Count.values()) counts.put(kind, counted.getOrDefault(kind, 0L));
        RowTotals totals = metadata.totals();
        RingMetadata.RepairBacklog backlog = metadata.backlog();
        return new RingStatus(
                metadata.ring(),
                condition,
                awaitsRecovery,
                totals.keys(),
                metadata.ring().settings().conflict().isDataType() ? 0 : totals.conflicts(),
                totals.bytes(),
                metadata.clock().listed().size(),
                backlog.changesBytes(),
                backlog.hints(),
                backlog.hintBytes(),
                peers,
                Collections.unmodifiableMap(counts),
                metadata.clock().seen());
    }

    /** How many writes this member has seen from the replicas' current incarnations. */
    public long writes() {
        return seen.runs().stream()
                .filter(run -> !run.endsIncarnation())
                .map(DotSet.Run::inLastIncarnation)
                .mapToLong(run -> run.to() - run.from())
                .sum();
    }

    /**
     * What this member knows of one peer.
     *
     * @param condition the state that the peer last reported; empty if it has not reported
     * @param lacks how many writes in this member's anti-entropy index the peer has not reported
     *     having
     * @param isAhead whether the peer has reported writes that this member has yet to fetch
     */
    public record Peer(
            NodeId node, Optional<ReplicaCondition> condition, long lacks, boolean isAhead) {}

    public enum Count {
        /** Rows that read repair has sent to stale replicas. */
        READ_REPAIRS,
        /** Rows of this replica that anti-entropy has changed. */
        ROWS_PULLED,
        /** Completed full syncs with a peer. */
        WALKS,
        HINTS_KEPT,
        HINTS_DELIVERED,
        /** Hints that expired or found no space. */
        HINTS_DROPPED,
        /** Completed checks of all rows. */
        SCRUBS,
        /** How often this member found that it had lost writes or rows. */
        LOSSES,
        /** Merges that were put off because the row would not fit into a message. */
        ROWS_TOO_LARGE
    }
}
