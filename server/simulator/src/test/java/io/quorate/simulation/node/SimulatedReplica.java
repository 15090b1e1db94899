package io.quorate.simulation.node;

import io.quorate.core.EngineFactory;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LeadershipCheck;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.Store;
import io.quorate.replica.Replica;
import io.quorate.replica.ReplicaPorts;
import io.quorate.replica.api.AddressedMessage;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.GroupReplica;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaObserver;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.api.SiteStatus;
import io.quorate.replica.digest.DigestEvent;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.node.GroupBudgets;
import io.quorate.replica.node.GroupReconciler;
import io.quorate.replica.snapshot.SnapshotEvent;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateWorker;
import io.quorate.replica.watch.WatchHub;
import io.quorate.simulation.check.CorruptionVerdictCheck;
import io.quorate.simulation.world.EngineEventCoverage;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.SnapshotCoverage;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;

/**
 * One group in one incarnation of a node: the production replica, engine and state machine, with
 * the checks of the group on all their ports.
 */
public final class SimulatedReplica
        implements GroupReplica, ReplicaMailbox, Outbox, ReplicaObserver {

    /** Finds what an engine begins with, behind a state. */
    interface Log {
        RecoveredState after(KeyValueMachine state) throws IOException, JournalCorruptException;
    }

    private final SimulatedProcess process;
    private final SimulatedHost host;
    private final World world;
    private final NodeId id;
    private final CorruptionVerdictCheck verdictCheck;
    private final SimulatedStateDirectories disk;
    private final StateDirectories shelf;
    private final GroupBudgets shares;
    private final StateWorker states;
    private final KeyValueMachine state;
    private final RecoveredState recovered;
    private final Engine engine;
    private final WatchHub watches;
    private final Replica replica;
    private final boolean isWitness;
    private boolean losesChanges;

    SimulatedReplica(
            SimulatedProcess process,
            World world,
            NodeId id,
            StateDirectories shelf,
            Log log,
            GroupBudgets shares)
            throws IOException, JournalCorruptException {
        this.process = process;
        this.world = world;
        this.id = id;
        this.shelf = shelf;
        this.shares = shares;
        host = process.host();
        verdictCheck = new CorruptionVerdictCheck(host, world);
        isWitness = host.isWitness();
        disk = host.storage().states(world.group());
        disk.opened(shelf);
        state = new KeyValueMachine(shelf.live(), shares.cache());
        recovered = log.after(state);
        if (isWitness) world.invariants().opened(host.index(), id);
        if (isWitness) world.invariants().recovered(host.index(), recovered);
        states = new StateWorker(shelf, new SimulatedStateWorker(process), this::post);
        SplittableRandom random =
                world.randomness().of("engine", host.index() * 1_000 + host.life());
        engine =
                ObservedEngine.of(
                        host,
                        world,
                        id,
                        EngineFactory.create(
                                world.invariants().kind(),
                                NodeSettings.of(host, world),
                                id,
                                recovered,
                                random,
                                shares.log()));
        var reads =
                new SimulatedReadPool(
                        process, this, () -> world.hit(Situation.WATCH_READ_THE_STORE));
        watches = new WatchHub(state, reads, world.swarm().watches(), shares.watches());
        var journal =
                new CheckedJournal(
                        process,
                        world,
                        shelf,
                        _ -> {},
                        () -> world.hit(Situation.JOURNAL_COMPACTED));
        var ports = new ReplicaPorts(journal, this, this::flushStore, states, this, watches);
        replica =
                new Replica(
                        id,
                        world.group(),
                        engine,
                        state,
                        ports,
                        world.swarm().limits(),
                        shares.quotas());
    }

    /** Its id in the group. */
    public NodeId id() {
        return id;
    }

    public GroupId log() {
        return world.group().logOf(id);
    }

    GroupBudgets shares() {
        return shares;
    }

    public RecoveredState recovered() {
        return recovered;
    }

    public Engine engine() {
        return engine;
    }

    public WatchHub watches() {
        return watches;
    }

    public KeyValueMachine state() {
        return state;
    }

    public Store store() {
        return shelf.live();
    }

    @Override
    public ReplicaStatus status() {
        return replica.status();
    }

    @Override
    public void post(ReplicaInput arrival) {
        process.post(log(), arrival);
    }

    /** Changes of the membership that still wait in the mailbox are lost. */
    public void forgetChanges() {
        losesChanges = true;
    }

    /** Changes that come from now on are not lost. */
    public void takeChanges() {
        losesChanges = false;
    }

    /** The planner waits for the answers to its changes, so they are never lost. */
    private static boolean isOperatorsChange(ReplicaInput input) {
        return input instanceof ReplicaInput.Change(_, ChangeCallback callback)
                && !callback.getClass().getPackage().equals(GroupReconciler.class.getPackage());
    }

    @Override
    public void turn(long now, Queue<ReplicaInput> inputs) {
        if (losesChanges) inputs.removeIf(SimulatedReplica::isOperatorsChange);
        replica.turn(now, inputs);
        ReplicaStatus status = replica.status();
        if (isWitness) {
            world.historyCheck().applied(status.revision());
            world.history().held(status.revision());
            world.invariants().onTurnEnded(host.index(), status);
        } else if (host.ties().isSecond()) {
            process.entrance().requireHarmless(status);
        }
        world.event("turn", host.index(), Trace.fingerprint(status), status);
    }

    @Override
    public boolean handleAtOnce(NodeId from, PeerMessage message) {
        boolean isHandled = replica.handleAtOnce(from, message);
        if (isHandled && message instanceof LeadershipCheck.Request)
            world.hit(Situation.LEADERSHIP_CHECK_NEEDED_NO_TURN);
        return isHandled;
    }

    @Override
    public long wakeNanos() {
        return replica.wakeNanos();
    }

    @Override
    public boolean leads() {
        return replica.leads();
    }

    @Override
    public boolean isStateTrusted() {
        return replica.isStateTrusted();
    }

    @Override
    public void follow(SiteStatus site) {
        replica.follow(site);
    }

    @Override
    public long durableCommit() {
        return replica.durableCommit();
    }

    @Override
    public boolean isIntact() {
        return replica.isIntact();
    }

    @Override
    public boolean isFrozen() {
        return replica.isFrozen();
    }

    @Override
    public List<Entry> pollLog(long from, long to) {
        return replica.pollLog(from, to);
    }

    @Override
    public int requestsInFlight() {
        return replica.requestsInFlight();
    }

    @Override
    public void refuse(ReplicaInput.Request request) {
        replica.refuse(request);
    }

    /** Everything up to a ticket is durable, and nobody was told yet. */
    void durable(long ticket) {
        if (isWitness) world.invariants().durable(host.index(), ticket);
        world.event("durable", host.index(), ticket, ticket);
    }

    @Override
    public void connect(Members members) {
        if (world.group().isFirst()) process.entrance().members(members);
    }

    @Override
    public void send(GroupId group, NodeId to, PeerMessage sent) {
        if (!process.entrance().takesPart() || host.survival().isPresent()) return;
        host.crashPoint();
        var addressed = AddressedMessage.of(sent);
        PeerMessage message = addressed.message();
        InvariantViolation.require(
                !(message instanceof LeadershipCheck.Request)
                        || state.clusterVersion() >= ClusterVersion.WITH_LEADERSHIP_CHECKS,
                "a leader sends a leadership check, which a member may not understand");
        if (isWitness) world.invariants().onSend(host.index(), to.replica(addressed.to()), message);
        process.hosting().standby().send(group, to, sent);
    }

    /** The process sends for all groups together, when the pass ends. */
    @Override
    public void flush() {}

    private void flushStore(long index) {
        host.crashPoint();
        states.flushUpTo(index);
    }

    @Override
    public void snapshot(SnapshotEvent event) {
        host.crashPoint();
        world.event("notes", host.index(), event.getClass().getSimpleName().hashCode(), event);
        SnapshotCoverage.hit(world, event);
        if (!(event instanceof SnapshotEvent.Installed installed)) return;
        verdictCheck.installed();
        if (!engine.view().leader().equals(Optional.of(installed.from()))
                && engine.view().members().staysLearner(installed.from()))
            world.hit(Situation.SNAPSHOT_CAME_FROM_A_NEIGHBOUR);
    }

    @Override
    public void digest(DigestEvent event) {
        host.crashPoint();
        verdictCheck.onEvent(event);
    }

    public CorruptionVerdictCheck verdictCheck() {
        return verdictCheck;
    }

    /** A caller is shown the state. */
    public void shown() {
        verdictCheck.onServed();
    }

    @Override
    public void event(Event event) {
        host.crashPoint();
        world.event("notes", host.index(), event.getClass().getSimpleName().hashCode(), event);
        EngineEventCoverage.hit(world, host, event);
    }

    @Override
    public void applied(int entries, long appliedIndex) {
        host.promoted().ifPresent(check -> check.applied(host, world.group(), id, state));
        if (isWitness && !disk.wasCorrupt()) {
            world.history().comesTo(host.id().name(), appliedIndex, state.digest());
            world.history()
                    .state()
                    .txns()
                    .requireMatches(host.id().name(), appliedIndex, state.txns());
            if (world.history().requireUnchangedIfDenied(host.id().name(), appliedIndex))
                world.hit(Situation.DENIAL_LEFT_THE_DIGEST);
        }
        host.crashPoint();
    }

    @Override
    public void storeStalled() {
        world.hit(Situation.STORE_STALLED);
    }

    @Override
    public void failed(Failure failure, int requests) {
        host.crashPoint();
    }
}
