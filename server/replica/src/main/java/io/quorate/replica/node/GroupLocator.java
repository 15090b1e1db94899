package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.replica.placement.PlacementHost;
import io.quorate.replica.txn.TxnPeers;
import io.quorate.replica.txn.TxnUpdate;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the nodes of a group for transactions, by the directory and the nodes' reports. */
record GroupLocator(
        NodeId self,
        GroupReconciler reconciler,
        Map<GroupId, ManagedGroup> groups,
        PlacementHost host)
        implements TxnPeers {

    @Override
    public Directory directory() {
        return reconciler.directory();
    }

    @Override
    public boolean isPlaced(GroupId group) {
        return reconciler.directory().replicasOf(group).isPresent();
    }

    @Override
    public List<NodeId> nodes(GroupId group) {
        Optional<ManagedGroup> local = Optional.ofNullable(groups.get(group));
        List<NodeId> nodes = new ArrayList<>();
        local.flatMap(its -> its.engine.view().leader())
                .ifPresent(leader -> nodes.add(leader.node()));
        nodes.addAll(
                reconciler
                        .directory()
                        .replicasOf(group)
                        .map(set -> reconciler.placement().reports().nodesByPreference(group, set))
                        .orElseGet(() ->
                                List.copyOf(reconciler.first().engine.view().members().voters())));
        nodes.removeIf(node -> node.equals(self) || mayBeLeftBehind(node));
        return nodes.stream().distinct().toList();
    }

    /**
     * After a recovery or a promotion, the directory still names the old nodes for a while. One
     * that still runs would take the steps and views of the new history for those of its own.
     */
    private boolean mayBeLeftBehind(NodeId node) {
        Members cluster = reconciler.first().engine.view().members();
        return cluster.epoch() > 0 && cluster.find(node).isEmpty();
    }

    @Override
    public void send(GroupId group, NodeId to, TxnUpdate update) {
        host.send(group, to, update);
    }
}
