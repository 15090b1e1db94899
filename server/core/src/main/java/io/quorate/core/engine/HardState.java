package io.quorate.core.engine;

import io.quorate.core.NodeId;

import java.util.Optional;

/**
 * The hard state, which a node must keep durably: Raft's currentTerm and votedFor, or Paxos's
 * promised ballot.
 *
 * @param round the term or ballot round
 * @param node the node that received the vote or promise of that round
 * @param leasePromiseNanos the longest leader lease that the node may have granted. After a restart
 *     it votes for nobody for this long
 */
public record HardState(long round, Optional<NodeId> node, long leasePromiseNanos) {

    /** A node that has promised nothing yet. */
    public static final HardState NONE = new HardState(0, Optional.empty());

    /** The hard state of a node that never granted a leader lease. */
    public HardState(long round, Optional<NodeId> node) {
        this(round, node, 0);
    }
}
