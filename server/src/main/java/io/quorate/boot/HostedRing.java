package io.quorate.boot;

import io.quorate.adapter.file.StateThread;
import io.quorate.adapter.grpc.dynamo.ServedRing;
import io.quorate.adapter.metrics.RingReading;
import io.quorate.adapter.rocks.RocksFigures;
import io.quorate.adapter.rocks.RocksStores;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.directory.Home;
import io.quorate.core.dynamo.RingLimits;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Recovered;
import io.quorate.replica.journal.JournalDamaged;
import io.quorate.replica.node.CatchUpCheck;
import io.quorate.replica.node.StartupGate.Progress;
import io.quorate.replica.quorum.QuorumPorts;
import io.quorate.replica.quorum.QuorumResident;
import io.quorate.replica.quorum.RingStore;
import io.quorate.replica.snapshot.StateKind;
import io.quorate.replica.snapshot.StateShelf;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;

/** Connects the replica of one ring to the node. */
final class HostedRing implements Hosted {

    private static final Logger LOG = LoggerFactory.getLogger(HostedRing.class);

    private final Commons node;
    private final GroupId id;
    private final RocksStores stores;

    private final StateThread states;
    private final QuorumResident resident;
    private final ServedRing served;

    static HostedRing open(
            Commons node, StoreListener listener, Home home, long epoch, GroupStorage.Log log)
            throws IOException, JournalDamaged {
        Path path = Roster.states(node.config().node().dataDir(), home.group());
        var stores = new RocksStores(path, node.budgets().stores(), listener);
        StateShelf shelf = StateShelf.open(Roster.open(path), stores, StateKind.RING);
        try {
            Recovered recovered =
                    log.after(home.group(), RingStore.applied(shelf.live()), Members.NONE);
            return new HostedRing(node, home, epoch, stores, shelf, recovered);
        } catch (IOException | JournalDamaged refused) {
            shelf.close();
            throw refused;
        }
    }

    private HostedRing(
            Commons node,
            Home home,
            long epoch,
            RocksStores stores,
            StateShelf shelf,
            Recovered recovered) {
        this.node = node;
        this.id = home.group();
        this.stores = stores;

        this.states =
                new StateThread(shelf, arrival -> node.loop().post(id, arrival), node.fatal());
        var ports =
                new QuorumPorts(
                        node.durability(),
                        node.peers().of(id),
                        states.work(),
                        change -> node.steward().rings().ask(id, change),
                        System::currentTimeMillis,
                        node.loop()::pausedNanos,
                        note -> LOG.info("{} ring={}", note, id.value()));
        this.resident =
                new QuorumResident(
                        node.config().id(),
                        id,
                        home.ring().orElseThrow(),
                        shelf.live(),
                        recovered,
                        ports,
                        RingLimits.defaults(),
                        node.budgets().rings().another(),
                        new SecureRandom().nextLong());
        this.served =
                new ServedRing(
                        id,
                        home.keyspace(),
                        epoch,
                        node.loop(),
                        resident::ring,
                        resident::status,
                        node.peers()::up);
    }

    ServedRing served() {
        return served;
    }

    /** On the loop. */
    RingReading reading() {
        return new RingReading(id, served.keyspace().name(), resident.status());
    }

    @Override
    public Progress progress() {
        return CatchUpCheck.of(resident.status(), node.loop().residents().hasRoom());
    }

    @Override
    public boolean canServe() {
        RingSettings settings = resident.ring().settings();
        long up = reading().replicasUp(node.loop().residents().dead());
        return up >= Math.min(settings.r(), settings.w());
    }

    @Override
    public Optional<RocksFigures> storeFigures() {
        return stores.figures();
    }

    @Override
    public void moveIn() {
        node.loop().residents().moveIn(id, resident);
        node.steward().rings().careFor(id, node.peers().of(id));
        node.servers().serve(served, new StateSnapshots(states));
    }

    @Override
    public void moveOut() {
        node.servers().drop(id);
        node.loop().residents().moveOut(id);
        node.steward().rings().forget(id);
        node.peers().forget(id);
        node.figures().forget(id);
    }

    @Override
    public boolean hasFollowed(Members cluster) {
        return resident.ring().hasFollowed(cluster.voters());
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
    public boolean close(Duration patience) throws IOException {
        return states.closeShelf(patience);
    }
}
