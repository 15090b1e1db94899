package io.quorate.boot;

import io.quorate.adapter.file.StateThread;
import io.quorate.adapter.grpc.dynamo.ServedRing;
import io.quorate.adapter.metrics.RingSample;
import io.quorate.adapter.rocks.RocksStats;
import io.quorate.adapter.rocks.RocksStores;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.boot.storage.GroupStorage;
import io.quorate.boot.storage.RosterFile;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.RecoveredState;
import io.quorate.replica.dynamo.RingPorts;
import io.quorate.replica.dynamo.RingReplica;
import io.quorate.replica.dynamo.RingStore;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.node.CatchUpCheck;
import io.quorate.replica.node.StartupGate.Progress;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateKind;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;

/** Connects the replica of one ring to the node. */
final class HostedRing implements HostedReplica {

    private static final Logger LOG = LoggerFactory.getLogger(HostedRing.class);

    private final NodeContext node;
    private final GroupId id;
    private final RocksStores stores;

    private final StateThread states;
    private final RingReplica replica;
    private final ServedRing served;

    static HostedRing open(
            NodeContext node,
            StoreListener listener,
            KeyspaceLocation location,
            long epoch,
            GroupStorage.LogSource log)
            throws IOException, JournalCorruptException {
        Path path = RosterFile.statePath(node.config().node().dataDir(), location.group());
        var stores = new RocksStores(path, node.budgets().stores(), listener);
        StateDirectories directories =
                StateDirectories.open(RosterFile.openStates(path), stores, StateKind.RING);
        try {
            RecoveredState recovered =
                    log.after(
                            location.group(), RingStore.applied(directories.live()), Members.NONE);
            return new HostedRing(node, location, epoch, stores, directories, recovered);
        } catch (IOException | JournalCorruptException refused) {
            directories.close();
            throw refused;
        }
    }

    private HostedRing(
            NodeContext node,
            KeyspaceLocation location,
            long epoch,
            RocksStores stores,
            StateDirectories directories,
            RecoveredState recovered) {
        this.node = node;
        this.id = location.group();
        this.stores = stores;

        this.states =
                new StateThread(directories, input -> node.loop().post(id, input), node.fatal());
        var ports =
                new RingPorts(
                        node.journalPort(),
                        node.peers().of(id),
                        states.work(),
                        change -> node.reconciler().rings().requestChange(id, change),
                        System::currentTimeMillis,
                        node.loop()::pausedNanos,
                        note -> LOG.info("{} ring={}", note, id.value()));
        this.replica =
                new RingReplica(
                        node.config().id(),
                        id,
                        location.ring().orElseThrow(),
                        directories.live(),
                        recovered,
                        ports,
                        RingLimits.defaults(),
                        node.budgets().rings().another(),
                        new SecureRandom().nextLong());
        this.served =
                new ServedRing(
                        id,
                        location.keyspace(),
                        epoch,
                        node.loop(),
                        replica::ring,
                        replica::status,
                        node.peers()::up);
    }

    ServedRing served() {
        return served;
    }

    /** On the loop. */
    RingSample stats() {
        return new RingSample(id, served.keyspace().name(), replica.status());
    }

    @Override
    public Progress progress() {
        return CatchUpCheck.of(replica.status(), node.loop().scheduler().hasSpace());
    }

    @Override
    public boolean canServe() {
        RingSettings settings = replica.ring().settings();
        long up = stats().replicasUp(node.loop().scheduler().dead());
        return up >= Math.min(settings.r(), settings.w());
    }

    @Override
    public Optional<RocksStats> storeStats() {
        return stores.stats();
    }

    @Override
    public void register() {
        node.loop().scheduler().register(id, replica);
        node.reconciler().rings().register(id, node.peers().of(id));
        node.servers().serve(served, new StateThreadSnapshots(states));
    }

    @Override
    public void unregister() {
        node.servers().drop(id);
        node.loop().scheduler().unregister(id);
        node.reconciler().rings().unregister(id);
        node.peers().removeGroup(id);
        node.diskStats().remove(id);
    }

    @Override
    public boolean hasSyncedMembers(Members cluster) {
        return replica.ring().matchesVoters(cluster.voters());
    }

    @Override
    public boolean isStoppedByQuota() {
        return stores.isStoppedByQuota();
    }

    @Override
    public void stopWork() {
        states.stop();
    }

    @Override
    public boolean close(Duration timeout) throws IOException {
        return states.closeDirectories(timeout);
    }
}
