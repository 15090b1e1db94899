package io.quorate.boot;

import io.quorate.adapter.file.StateThread;
import io.quorate.adapter.grpc.ServedGroup;
import io.quorate.adapter.loop.Glimpse;
import io.quorate.adapter.loop.WatchReads;
import io.quorate.adapter.metrics.DigestMetrics;
import io.quorate.adapter.metrics.GroupReading;
import io.quorate.adapter.rocks.RocksFigures;
import io.quorate.adapter.rocks.RocksStores;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Following;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Arrival;
import io.quorate.replica.ChangeAnswer;
import io.quorate.replica.Failure;
import io.quorate.replica.Replica;
import io.quorate.replica.ReplicaHealth;
import io.quorate.replica.ReplicaPorts;
import io.quorate.replica.ReplicaStatus;
import io.quorate.replica.Standing;
import io.quorate.replica.StateWork;
import io.quorate.replica.node.CatchUpCheck;
import io.quorate.replica.node.GroupMailbox;
import io.quorate.replica.node.Shares;
import io.quorate.replica.node.StartupGate.Progress;
import io.quorate.replica.watch.WatchHub;
import io.quorate.replica.watch.WatchLimits;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Connects the replica of one consensus group to the node. */
final class HostedGroup implements Hosted {

    private static final Logger LOG = LoggerFactory.getLogger(HostedGroup.class);

    private final Commons node;
    private final GroupId id;

    private final RocksStores stores;
    private final Shares shares;
    private final Engine engine;
    private final StateThread states;
    private final Replica replica;
    private final Glimpse<ReplicaStatus> status;
    private final ServedGroup served;
    private final CatchUpCheck catchUp;
    private final DigestMetrics.OfGroup digests;

    HostedGroup(Commons node, GroupId id, EngineKind kind, GroupStorage storage) {
        this.node = node;
        this.id = id;

        this.stores = storage.stores();
        this.shares = node.budgets().shares().another();
        NodeId self = node.config().id();
        KvdConfig.Consensus consensus = node.config().consensus().of(id);
        this.engine =
                switch (kind) {
                    case RAFT ->
                            RaftParts.engine(self, consensus, storage.recovered(), shares.log());
                    case PAXOS ->
                            PaxosParts.engine(self, consensus, storage.recovered(), shares.log());
                };
        KeyValueMachine state = storage.state();
        var mailbox = new GroupMailbox(node.loop(), id, this::status);
        this.states = new StateThread(storage.shelf(), mailbox::post, node.fatal());
        var watches =
                new WatchHub(
                        state,
                        new WatchReads(node.pool(), mailbox, node.fatal()),
                        WatchLimits.defaults(),
                        shares.watches());
        this.digests = node.metrics().digests().ofNewGroup();
        var observers =
                new Observers(
                        new NodeEvents(id, node.metrics(), digests, node.servers()::setServing),
                        new Sentences(id, kind, node.happenings()));
        StateWork work = states.work();
        var ports =
                new ReplicaPorts(
                        node.durability(),
                        node.peers().of(id),
                        work,
                        work,
                        work,
                        work,
                        observers,
                        watches);
        this.replica =
                new Replica(
                        self, id, engine, state, ports, node.budgets().limits(), shares.rates());
        this.status = new Glimpse<>(node.eventLoop(), replica::status);
        this.catchUp = new CatchUpCheck(replica, engine.bearings(), mailbox::post);
        this.served =
                new ServedGroup(
                        id,
                        kind,
                        engine.bearings(),
                        mailbox,
                        state,
                        watches,
                        new StateSnapshots(states),
                        node.figures().of(id, state));
    }

    /** Any thread may call this. */
    ReplicaStatus status() {
        return status.get();
    }

    /** On the loop. */
    GroupReading reading(String keyspace) {
        return new GroupReading(
                id, keyspace, replica.status(), served.storage().storeBytes(), digests);
    }

    @Override
    public Optional<RocksFigures> storeFigures() {
        return stores.figures();
    }

    /** On the loop. */
    ReplicaHealth health() {
        return replica.health();
    }

    @Override
    public Progress progress() {
        return catchUp.progress();
    }

    @Override
    public boolean canServe() {
        return engine.bearings().leader().isPresent() && health() != ReplicaHealth.CORRUPT;
    }

    ServedGroup served() {
        return served;
    }

    @Override
    public void moveIn() {
        node.loop().residents().moveIn(id, replica);
        node.steward().careFor(id, engine, served.state());
        node.entrance().guard(served.watches());
        node.servers().serve(served);
    }

    @Override
    public void moveOut() {
        node.servers().drop(id);
        node.entrance().release(served.watches());
        node.steward().forget(id);
        node.loop().residents().moveOut(id);
        shares.giveBack();
        node.peers().forget(id);
        node.figures().forget(id);
    }

    @Override
    public boolean hasFollowed(Members cluster) {
        return id.isFirst() || Following.hasArrived(engine.status(), cluster);
    }

    /**
     * Transfers the leadership if this node has it. If that fails, the others hold an election.
     */
    CompletableFuture<Void> handOver() {
        node.loop().post(id, new Arrival.Drain());
        var over = new CompletableFuture<Void>();
        var answer =
                new ChangeAnswer() {
                    @Override
                    public void done(Standing standing, Optional<NodeId> leader) {
                        LOG.info("handed over to {} group={}", leader, id.value());
                        over.complete(null);
                    }

                    @Override
                    public void failed(Failure failure) {
                        LOG.info("did not hand over: {} group={}", failure, id.value());
                        over.complete(null);
                    }
                };
        node.loop()
                .run(
                        () -> {
                            if (replica.leads())
                                node.loop()
                                        .post(id, new Arrival.Transfer(Optional.empty(), answer));
                            else over.complete(null);
                        });
        return over;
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
