package io.quorate.adapter.grpc.dynamo;

import io.quorate.adapter.grpc.call.KeyspaceErrors;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.node.Mailboxes;

import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The parts of one ring that its services use. Only the loop may use them.
 *
 * @param keyspace as it was created
 * @param epochs that of the cluster
 * @param ring as this node knows it now
 * @param up this node, and the peers that seem to be up
 * @param isRemoved whether this node was removed from the cluster
 * @param limits as they are now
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
     * Throws the call's status if this node may not read or write keys for clients. A removed node
     * gets no more log, so it would not learn that the keyspace was deleted.
     */
    void checkServes(String name) {
        if (isRemoved.getAsBoolean()) throw KeyspaceErrors.nodeRemoved();
        checkName(name);
    }

    /** Throws the call's status if a request names another keyspace. */
    void checkName(String name) {
        if (!name.equals(keyspace.name())) throw KeyspaceErrors.notFound(name);
    }

    /** The cluster's epoch. A ring may outlive one. */
    public long epoch() {
        return epochs.getAsLong();
    }
}
