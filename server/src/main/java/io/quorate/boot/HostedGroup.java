package io.quorate.boot;

import io.quorate.adapter.loop.LoopValue;
import io.quorate.adapter.metrics.DigestMetrics;
import io.quorate.adapter.metrics.GroupSample;
import io.quorate.api.admin.JournalStats;
import io.quorate.api.admin.ServedGroup;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.log.NodeEvents;
import io.quorate.boot.storage.GroupStorage;
import io.quorate.core.NodeId;
import io.quorate.core.directory.MembershipSync;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Replica;
import io.quorate.replica.ReplicaPorts;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaHealth;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.node.CatchUpCheck;
import io.quorate.replica.node.GroupBudgets;
import io.quorate.replica.node.GroupMailbox;
import io.quorate.replica.node.StartupGate.Progress;
import io.quorate.replica.storage.StateWorker;
import io.quorate.replica.watch.WatchHub;
import io.quorate.replica.watch.WatchLimits;
import io.quorate.replica.watch.WatchPageTask;
import io.quorate.replica.watch.WatchPorts;
import io.quorate.replica.watch.WatchSignal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Connects the replica of one consensus group to the node. */
final class HostedGroup extends HostedReplica {

    private static final Logger LOG = LoggerFactory.getLogger(HostedGroup.class);

    /** Whether the store did not open, so that the replica has a {@link DormantEngine}. */
    final boolean isDormant;

    private final GroupBudgets shares;
    private final Engine engine;
    private final Replica replica;
    private final LoopValue<ReplicaStatus> status;
    private final LoopValue<Long> liveBytes;
    private final ServedGroup served;
    private final CatchUpCheck catchUp;
    private final DigestMetrics digests;

    /** {@code self} is this replica's id in the group. */
    HostedGroup(
            NodeContext node,
            GroupId id,
            NodeId self,
            EngineKind kind,
            GroupStorage<KeyValueMachine> storage) {
        super(node, id, id.logOf(self), storage);
        this.shares = node.budgets().shares().another();
        KvdConfig.Consensus consensus = node.config().consensus().forGroup(id);
        this.isDormant = storage.directories().wasUnopened();
        Engine created = Engines.create(kind, self, consensus, storage.recovered(), shares.log());
        this.engine = isDormant ? new DormantEngine(created, node.restartForRepair()) : created;
        KeyValueMachine state = storage.state();
        var mailbox = new GroupMailbox(node.loop(), log, this::status);

        var watchReads = new WatchReads(node.threads().pool(), mailbox);
        var watches = new WatchHub(state, watchReads, WatchLimits.defaults(), shares.watches());
        this.digests = new DigestMetrics(node.metrics());
        var events =
                new NodeEvents(
                        id,
                        kind,
                        node.events(),
                        node.metrics(),
                        digests,
                        node.servers().api().health()::setHasLeader);
        StateWorker work = states.work();
        var journal = node.threads().journalPort();
        var outbox = node.network().standby().outbox(id);
        var ports = new ReplicaPorts(journal, outbox, work, work, events, watches);
        this.replica =
                new Replica(
                        self, id, engine, state, ports, node.budgets().limits(), shares.quotas());
        this.status = new LoopValue<>(node.threads().eventLoop(), replica::status);
        this.liveBytes =
                new LoopValue<>(node.threads().eventLoop(), () -> state.keyspaces().bytes());
        this.catchUp = new CatchUpCheck(replica, engine.view(), mailbox::post);
        Supplier<JournalStats> disk = () -> node.threads().journalWiring().stats(log);
        this.served =
                new ServedGroup(
                        id,
                        self,
                        kind,
                        engine.view(),
                        consensus.electionTimeout(),
                        mailbox,
                        state,
                        watches,
                        snapshots,
                        disk,
                        this::condition);
    }

    private ServedGroup.Condition condition() {
        return new ServedGroup.Condition(health(), replica.isCorrupt(), isDormant);
    }

    /** The replica's status. Any thread may call this. */
    ReplicaStatus status() {
        return status.get();
    }

    /** The size of the files that hold old revisions. Any thread may call this. */
    long historyBytes() {
        return stores.stats().map(stats -> stats.historyBytes(liveBytes.get())).orElse(0L);
    }

    /** The replica's sample for the metrics and the console. Call only on the event loop. */
    GroupSample stats(String keyspace) {
        return new GroupSample(
                id, keyspace, replica.status(), served.state().storeBytes(), digests);
    }

    /** The replica's worst problem, if any. Call only on the event loop. */
    ReplicaHealth health() {
        return replica.health();
    }

    @Override
    Progress progress() {
        return catchUp.progress();
    }

    @Override
    boolean canServe() {
        return engine.view().leader().isPresent() && health() != ReplicaHealth.CORRUPT;
    }

    ServedGroup served() {
        return served;
    }

    @Override
    void register() {
        node.loop().scheduler().register(id, log, replica);
        node.reconciler().register(id, engine, served.state());
        node.network()
                .standby()
                .driver()
                .register(id, served.self(), engine.view(), served.state(), replica);
        node.network().gate().register(served.watches());
        node.servers().api().serve(served);
    }

    @Override
    void unregister() {
        node.servers().api().drop(id);
        node.network().gate().unregister(served.watches());
        node.reconciler().unregister(id);
        node.loop().scheduler().unregister(id);
        shares.release();
        node.network().standby().driver().unregister(id);
        node.peers().removeGroup(id);
        node.threads().journalWiring().removeStats(log);
    }

    @Override
    boolean hasSyncedMembers(Members cluster) {
        return MembershipSync.isInSync(engine.status(), cluster);
    }

    /** Transfers leadership if this node leads. If that fails, the others hold an election. */
    CompletableFuture<Void> transferLeadership() {
        node.loop().post(log, new ReplicaInput.Drain());
        var finished = new CompletableFuture<Void>();
        var callback =
                new ChangeCallback() {
                    @Override
                    public void done(ReplicaPosition standing, Optional<NodeId> leader) {
                        String successor = leader.map(NodeId::toString).orElse("another member");
                        LOG.info("transferred leadership to {} group={}", successor, id.value());
                        finished.complete(null);
                    }

                    @Override
                    public void failed(Failure failure) {
                        LOG.info("leadership transfer failed: {} group={}", failure, id.value());
                        finished.complete(null);
                    }
                };
        var transfer = new ReplicaInput.Transfer(Optional.empty(), callback);
        Runnable begin =
                () -> {
                    if (replica.leads()) node.loop().post(id, transfer);
                    else finished.complete(null);
                };
        node.loop().run(begin);
        return finished;
    }

    /**
     * Reads past changes for watches on the {@link ReadPool}, which stops the node if one fails.
     */
    private record WatchReads(Executor pool, ReplicaMailbox mailbox) implements WatchPorts {

        @Override
        public void read(WatchPageTask work) {
            pool.execute(() -> mailbox.post(new ReplicaInput.FromWatch(work.read())));
        }

        @Override
        public void requestTurn() {
            mailbox.post(new ReplicaInput.FromWatch(new WatchSignal.Resume()));
        }
    }
}
