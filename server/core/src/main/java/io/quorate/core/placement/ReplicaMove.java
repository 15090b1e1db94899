package io.quorate.core.placement;

import io.quorate.core.NodeId;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Locale;
import java.util.Optional;

/**
 * The move of one replica of a placed group. If the move only adds or only removes a replica,
 * {@code old} or {@code added} is empty.
 *
 * @param old the replica that leaves
 * @param added the replica that joins
 * @param isCancelled whether cancellation was requested. The move may still finish, because the
 *     group's own log decides the outcome
 */
public record ReplicaMove(
        Optional<NodeId> old, Optional<NodeId> added, Reason reason, boolean isCancelled) {

    /**
     * Why a replica moves, the most urgent first. Never reorder: constants are stored by ordinal.
     */
    public enum Reason {
        /** The old replica's node is dead or removed. */
        REPAIR,
        /** The group has more or fewer replicas than it should. */
        COPIES,
        DRAIN,
        /**
         * A standby site has too few replicas of a group, or holds a ring's replica, which belongs
         * in the primary site.
         */
        STANDBY,
        /** The move spreads the group over more zones or hosts. */
        SPREAD,
        /** The old replica's disk is nearly full. */
        DISK,
        /** The old replica's node has too many replicas. */
        BALANCE,
        OPERATOR;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    ReplicaMove cancelled() {
        return new ReplicaMove(old, added, reason, true);
    }

    void write(RowWriter to) {
        to.optional(old, to::node).optional(added, to::node).choice(reason).flag(isCancelled);
    }

    static ReplicaMove read(RowReader from) {
        return new ReplicaMove(
                from.optional(from::node),
                from.optional(from::node),
                from.choice(Reason.values()),
                from.flag());
    }
}
