package io.quorate.api.ring;

import io.quorate.call.ApiError;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.node.Mailboxes;

import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What the gRPC services of one quorum keyspace need from its local replica. Used only on the event
 * loop.
 *
 * @param keyspace the keyspace as it was created
 * @param epochs supplies the cluster's current {@link #epoch}
 * @param ring the keyspace's replica set and quorum settings, as this node knows them now
 * @param up this node, and the peers that seem to be up
 * @param isRemoved whether this node was removed from the cluster
 * @param limits the keyspace's current limits
 */
public record ServedRing(
        GroupId id,
        Keyspace keyspace,
        LongSupplier epochs,
        Mailboxes mailboxes,
        Supplier<Ring> ring,
        Supplier<RingStatus> status,
        Supplier<Set<NodeId>> up,
        BooleanSupplier isRemoved,
        Supplier<KeyspaceLimits> limits) {

    /**
     * Throws a gRPC error if this node was removed from the cluster, or if {@code name} is not the
     * name of this keyspace. A removed node must not serve keys, because the keyspace might have
     * been deleted without the node learning of it.
     */
    void checkServes(String name) {
        if (isRemoved.getAsBoolean()) throw KeyspaceErrors.nodeRemoved();
        checkName(name);
    }

    /** Throws a gRPC error if a request names another keyspace. */
    void checkName(String name) {
        if (!name.equals(keyspace.name())) throw KeyspaceErrors.notFound(name);
    }

    /**
     * Whether the key and byte counts of this node's replica can be reported as the keyspace's
     * size. False for a new replica that has not fetched all keys yet.
     */
    public boolean knowsSize() {
        RingStatus now = status.get();
        return now.condition() == ReplicaCondition.SERVING
                || (now.condition() != ReplicaCondition.OUTSIDE && now.ring().joining().isEmpty());
    }

    /**
     * Throws a gRPC error unless this node is a replica whose data is complete enough to serve a
     * snapshot of the keyspace.
     */
    public void checkGivesSnapshots() {
        if (status.get().condition().givesSnapshots()) return;
        throw ApiError.TOO_FEW_REPLICAS.notDone(
                "this member is not a serving replica of keyspace '" + keyspace.name() + "'");
    }

    /**
     * The cluster's current epoch: a counter that rises at each restore, disaster recovery or
     * promotion of a standby site. The epoch can change while this node serves the keyspace.
     */
    public long epoch() {
        return epochs.getAsLong();
    }
}
