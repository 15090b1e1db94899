package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.Recovered;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.Store;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.Durability;
import io.quorate.replica.Failure;
import io.quorate.replica.Observer;
import io.quorate.replica.Outbox;
import io.quorate.replica.Replica;
import io.quorate.replica.ReplicaPorts;
import io.quorate.replica.ReplicaStatus;
import io.quorate.replica.Resident;
import io.quorate.replica.StateWork;
import io.quorate.replica.digest.DigestEvent;
import io.quorate.replica.journal.JournalDamaged;
import io.quorate.replica.node.Shares;
import io.quorate.replica.snapshot.SnapshotEvent;
import io.quorate.replica.snapshot.StateShelf;
import io.quorate.replica.watch.WatchHub;

import java.io.IOException;
import java.util.Queue;
import java.util.SplittableRandom;

/**
 * One group in one incarnation of a node: the production replica, engine and state machine, with the
 * checks of the group on all their ports.
 */
final class SimulatedReplica implements Resident, Arrivals, Durability, Outbox, Observer {

    /** Finds what an engine begins with, behind a state. */
    interface Log {
        Recovered after(KeyValueMachine state) throws IOException, JournalDamaged;
    }

    private final SimulatedProcess process;
    private final SimulatedHost host;
    private final World world;
    private final Soundness soundness;
    private final SimulatedStates disk;
    private final StateShelf shelf;
    private final Shares shares;
    private final StateWork states;
    private final KeyValueMachine state;
    private final Recovered recovered;
    private final Engine engine;
    private final WatchHub watches;
    private final Replica replica;
    private final boolean isWitness;
    private boolean losesChanges;

    SimulatedReplica(
            SimulatedProcess process, World world, StateShelf shelf, Log log, Shares shares)
            throws IOException, JournalDamaged {
        this.process = process;
        this.world = world;
        this.shelf = shelf;
        this.shares = shares;
        host = process.host();
        soundness = new Soundness(host, world);
        isWitness = host.isWitness();
        disk = host.storage().states(world.group());
        disk.opened(shelf);
        state = new KeyValueMachine(shelf.live(), shares.cache());
        recovered = log.after(state);
        if (isWitness) world.invariants().recovered(host.index(), recovered);
        states = new StateWork(shelf, new SimulatedShelf(process), this::post);
        SplittableRandom random =
                world.randomness().of("engine", host.index() * 1_000 + host.life());
        engine =
                ObservedEngine.of(
                        host,
                        world,
                        Engines.make(
                                world.invariants().kind(),
                                Settings.of(host, world),
                                host.id(),
                                recovered,
                                random,
                                shares.log()));
        var reads =
                new SimulatedReads(process, this, () -> world.saw(Situation.WATCH_READ_THE_STORE));
        watches = new WatchHub(state, reads, world.swarm().watches(), shares.watches());
        var ports =
                new ReplicaPorts(
                        this, this, this::flushStore, states, states, states, this, watches);
        replica =
                new Replica(
                        host.id(),
                        world.group(),
                        engine,
                        state,
                        ports,
                        world.swarm().limits(),
                        shares.rates());
    }

    Shares shares() {
        return shares;
    }

    Recovered recovered() {
        return recovered;
    }

    Engine engine() {
        return engine;
    }

    WatchHub watches() {
        return watches;
    }

    KeyValueMachine state() {
        return state;
    }

    Store store() {
        return shelf.live();
    }

    @Override
    public ReplicaStatus status() {
        return replica.status();
    }

    @Override
    public void post(Arrival arrival) {
        process.post(world.group(), arrival);
    }

    /** Changes of the membership that still wait in the mailbox are lost. */
    void forgetChanges() {
        losesChanges = true;
    }

    /** Changes that come from now on are not lost. */
    void takeChanges() {
        losesChanges = false;
    }

    @Override
    public void turn(long now, Queue<Arrival> arrivals) {
        if (losesChanges) arrivals.removeIf(arrival -> arrival instanceof Arrival.Change);
        replica.turn(now, arrivals);
        ReplicaStatus status = replica.status();
        if (isWitness) {
            world.recording().applied(status.revision());
            world.ledger().held(status.revision());
            world.invariants().turned(host.index(), status);
        } else if (host.ties().isSecond()) {
            process.entrance().requireHarmless(status);
        }
        world.event("turn", host.index(), Trace.fingerprint(status), status);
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
    public int requestsInFlight() {
        return replica.requestsInFlight();
    }

    @Override
    public void refuse(Arrival.Request request) {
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
    public void send(GroupId group, NodeId to, PeerMessage message) {
        if (!process.entrance().takesPart() || host.survival().isPresent()) return;
        host.burn();
        world.invariants().leaves(host.index(), to, message);
        process.send(group, to, message);
    }

    /** The process sends for all groups together, when the pass ends. */
    @Override
    public void flush() {}

    @Override
    public void persist(GroupId group, Effect.Persist persist) {
        host.burn();
        world.event("persists", host.index(), persist.ticket(), persist);
        process.durability().persist(group, persist);
    }

    @Override
    public void fetch(GroupId group, Effect.FetchEntries fetch) {
        host.burn();
        process.durability().fetch(group, fetch);
    }

    @Override
    public void release(GroupId group, long index) {
        host.burn();
        InvariantViolation.require(
                index <= shelf.durableApplied().index(),
                "%s gives up entries up to %d, but only %s would be applied after a crash",
                host.id(),
                index,
                shelf.durableApplied());
        world.saw(Situation.JOURNAL_COMPACTED);
        process.durability().release(group, index);
    }

    private void flushStore(long index) {
        host.burn();
        states.flushUpTo(index);
    }

    @Override
    public void snapshot(SnapshotEvent event) {
        host.burn();
        world.event("notes", host.index(), event.getClass().getSimpleName().hashCode(), event);
        Transfers.saw(world, event);
        if (event instanceof SnapshotEvent.Installed) soundness.installed();
    }

    @Override
    public void digest(DigestEvent event) {
        host.burn();
        soundness.said(event);
    }

    Soundness soundness() {
        return soundness;
    }

    /** A caller is shown the state. */
    void shown() {
        soundness.shown();
    }

    @Override
    public void event(Event event) {
        host.burn();
        world.event("notes", host.index(), event.getClass().getSimpleName().hashCode(), event);
        Notes.saw(world, host, event);
    }

    @Override
    public void applied(int entries, long appliedIndex) {
        if (isWitness && !disk.wasRotten()) {
            world.ledger().comesTo(host.id().name(), appliedIndex, state.digest());
        }
        host.burn();
    }

    @Override
    public void storeStalled() {
        world.saw(Situation.STORE_STALLED);
    }

    @Override
    public void failed(Failure failure, int requests) {
        host.burn();
    }
}
