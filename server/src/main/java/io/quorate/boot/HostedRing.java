package io.quorate.boot;

import io.quorate.adapter.metrics.RingSample;
import io.quorate.api.ring.ServedRing;
import io.quorate.boot.storage.GroupStorage;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.engine.Members;
import io.quorate.core.store.Store;
import io.quorate.replica.dynamo.RingPorts;
import io.quorate.replica.dynamo.RingReplica;
import io.quorate.replica.dynamo.RingStoreScan;
import io.quorate.replica.node.CatchUpCheck;
import io.quorate.replica.node.StartupGate.Progress;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.SecureRandom;

/** Connects the replica of one ring (a quorum keyspace) to the node. */
final class HostedRing extends HostedReplica {

    private static final Logger LOG = LoggerFactory.getLogger(HostedRing.class);

    private final RingReplica replica;
    private final ServedRing served;
    final RingRepair repair;
    final RingStoreScan startupScan;

    HostedRing(NodeContext node, KeyspaceLocation location, GroupStorage<Store> storage) {
        super(node, location.group(), location.group(), storage);

        var rings = node.reconciler().rings();
        var ports =
                new RingPorts(
                        node.threads().journalPort(),
                        node.peers().of(id),
                        states.work(),
                        change -> rings.requestChange(id, change),
                        node.peers().directory().clocks()::read,
                        node.loop()::pausedNanos,
                        note -> LOG.info("{} ring={}", note, id.value()));
        this.replica =
                new RingReplica(
                        node.config().id(),
                        id,
                        location.ring().orElseThrow(),
                        storage.state(),
                        storage.recovered(),
                        ports,
                        RingLimits.defaults(),
                        node.budgets().rings().another(),
                        node.budgets().shares().cache(),
                        new SecureRandom().nextLong());
        this.repair = new RingRepair(node, id, replica, storage.directories(), states.work());
        this.startupScan = new RingStoreScan(storage.state());
        this.served =
                new ServedRing(
                        id,
                        location.keyspace(),
                        () -> node.threads().replicas().roster().epoch(),
                        node.loop(),
                        replica::ring,
                        replica::status,
                        node.peers()::up,
                        // Whether to stop serving the keyspace because this node was removed. A
                        // node that was removed by the promotion of a standby site keeps serving,
                        // because it may have the only copy of the data.
                        () -> node.peers().isRemoved() && node.loop().scheduler().fence().isEmpty(),
                        () -> rings.limitsOf(id).orElse(location.keyspace().limits()));
    }

    ServedRing served() {
        return served;
    }

    /** The replica's sample for the metrics and the console. Call only on the event loop. */
    RingSample stats() {
        return new RingSample(id, served.keyspace().name(), replica.status());
    }

    long losses() {
        return replica.losses();
    }

    @Override
    Progress progress() {
        if (repair.isDamaged()) return Progress.UNAVAILABLE;
        return CatchUpCheck.of(replica.status(), node.loop().scheduler().hasSpace());
    }

    @Override
    boolean canServe() {
        if (repair.isDamaged() || replica.status().awaitsRecovery()) return false;
        if (node.peers().isRemoved()) return false;
        RingSettings settings = replica.ring().settings();
        long up = stats().replicasUp(node.loop().scheduler().dead());
        return up >= Math.min(settings.r(), settings.w());
    }

    @Override
    void register() {
        node.loop().scheduler().register(id, replica);
        node.reconciler().rings().register(id, node.peers().of(id), replica);
        node.servers().api().serve(served, snapshots);
    }

    @Override
    void unregister() {
        node.servers().api().drop(id);
        node.loop().scheduler().unregister(id);
        node.reconciler().rings().unregister(id);
        node.peers().removeGroup(id);
        node.threads().journalWiring().removeStats(id);
    }

    @Override
    boolean hasSyncedMembers(Members cluster) {
        Directory directory = node.reconciler().directory();
        Ring ring = replica.ring();
        // Without placement, a replica leaves a learner only if a voter is free to take it.
        boolean keepsLearners =
                directory.usesPlacement() || ring.replicas().containsAll(cluster.voters());
        return ring.hasFollowed(
                keepsLearners ? directory.hostsOf(ring, cluster) : cluster.voters());
    }
}
