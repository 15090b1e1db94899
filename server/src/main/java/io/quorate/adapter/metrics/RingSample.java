package io.quorate.adapter.metrics;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.engine.GroupId;

import java.util.List;
import java.util.Set;

/** One quorum keyspace, as this node sees it. */
public record RingSample(GroupId id, String keyspace, RingStatus status) {

    /** How many replicas must be up for reads and writes: the larger of the default R and W. */
    public int replicasNeeded() {
        return status.ring().replicasNeeded();
    }

    /** How many replicas count toward R and W, as far as this node knows. */
    public long replicasUp(Set<NodeId> dead) {
        List<NodeId> added = status.ring().at(Ring.Stage.ADDED);
        return status.ring().replicas().stream()
                .filter(replica -> !dead.contains(replica))
                .filter(it -> conditionOf(it) == ReplicaCondition.SERVING || added.contains(it))
                .count();
    }

    /**
     * A replica's state: this node's own state, or the state that a peer last reported. A peer with
     * no report counts as serving. Its silence proves nothing, because peers send no reports to a
     * node that is outside the replica set.
     */
    private ReplicaCondition conditionOf(NodeId replica) {
        for (RingStatus.Peer peer : status.peers()) {
            if (peer.node().equals(replica))
                return peer.condition().orElse(ReplicaCondition.SERVING);
        }
        return status.condition() == ReplicaCondition.OUTSIDE
                ? ReplicaCondition.SERVING
                : status.condition();
    }
}
