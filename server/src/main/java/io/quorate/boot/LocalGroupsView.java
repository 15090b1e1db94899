package io.quorate.boot;

import io.quorate.api.grpc.LocalGroups;
import io.quorate.api.grpc.ServedGroup;
import io.quorate.api.ring.ServedRing;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.node.GroupReconciler;
import io.quorate.replica.node.GroupScheduler;
import io.quorate.replica.standby.StandbyDriver;
import io.quorate.replica.txn.TxnDriver;

import java.util.List;

/** The view that the API services have of this node's groups and rings. For the event loop. */
record LocalGroupsView(
        ReplicaRegistry replicas,
        GroupReconciler reconciler,
        GroupScheduler scheduler,
        NodeHealth health,
        StandbyDriver standby,
        boolean takesPlainPeers)
        implements LocalGroups {

    @Override
    public Directory directory() {
        return reconciler.directory();
    }

    @Override
    public Zones zones() {
        return reconciler.zones();
    }

    @Override
    public List<String> problems() {
        return health.problems();
    }

    @Override
    public List<ServedGroup> groups() {
        return replicas.ofKind(HostedGroup.class).map(HostedGroup::served).toList();
    }

    @Override
    public List<ServedRing> rings() {
        return replicas.ofKind(HostedRing.class).map(HostedRing::served).toList();
    }

    @Override
    public TxnDriver txns() {
        return reconciler.txns();
    }

    @Override
    public KeyValueMachine firstState() {
        return replicas.first().served().state();
    }

    @Override
    public boolean canWrite() {
        return scheduler.canWrite();
    }

    @Override
    public boolean haveSyncedMembers(Members cluster) {
        return directory().locations().stream()
                        .allMatch(location -> replicas.find(location.group()).isPresent())
                && replicas.all().stream().allMatch(replica -> replica.hasSyncedMembers(cluster));
    }
}
