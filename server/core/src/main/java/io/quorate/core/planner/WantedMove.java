package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.ReplicaMove.Reason;

import java.util.List;
import java.util.Optional;

/**
 * A request to add or move one replica of a consensus group or leaderless keyspace. The planner has
 * not yet chosen the node that will receive the replica.
 *
 * @param from the node that gives up its replica; empty if a replica is only added
 */
record WantedMove(Replicas replicas, Reason reason, Optional<NodeId> from) {

    GroupId group() {
        return replicas.group();
    }

    /** The nodes that keep their replicas. */
    List<NodeId> staying() {
        return from.map(node -> ClusterState.without(replicas.nodes(), node))
                .orElse(replicas.nodes());
    }
}
