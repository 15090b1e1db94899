package io.quorate.api.admin;

import io.quorate.api.ring.ServedRing;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.node.GroupReconciler;
import io.quorate.replica.node.GroupScheduler;
import io.quorate.replica.node.PlacementReconciler;
import io.quorate.replica.standby.StandbyDriver;
import io.quorate.replica.txn.TxnDriver;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What the gRPC services need to know about all replica groups of this node. Use it on the event
 * loop.
 *
 * @param groups the consensus groups that this node holds, in order of group id
 * @param rings this node's replicas of quorum keyspaces, in order of group id
 * @param haveSyncedMembers tests whether the consensus groups that run on every member have all
 *     adopted the given membership of the cluster
 * @param problems this node's problems, such as a full disk, as phrases to print after the node's
 *     name
 * @param takesPlainPeers whether this node's peer port accepts connections without TLS from other
 *     machines
 */
public record LocalGroups(
        GroupReconciler reconciler,
        GroupScheduler scheduler,
        StandbyDriver standby,
        KeyValueMachine firstState,
        Supplier<List<ServedGroup>> groups,
        Supplier<List<ServedRing>> rings,
        Predicate<Members> haveSyncedMembers,
        Supplier<List<String>> problems,
        Supplier<NodeCondition> condition,
        boolean takesPlainPeers) {

    /** The newest keyspace directory (the routing table) that this node has seen. */
    public Directory directory() {
        return reconciler.directory();
    }

    /** The members' zones, as far as this node knows them. */
    Zones zones() {
        return reconciler.zones();
    }

    public PlacementReconciler placement() {
        return reconciler.placement();
    }

    public TxnDriver txns() {
        return reconciler.txns();
    }
}
