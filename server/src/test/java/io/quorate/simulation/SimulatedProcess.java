package io.quorate.simulation;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.replica.Arrival;
import io.quorate.replica.Durability;
import io.quorate.replica.Outbox;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalDamaged;
import io.quorate.replica.journal.JournalNewer;
import io.quorate.replica.journal.MemoryDisk;
import io.quorate.replica.node.Mailboxes;
import io.quorate.replica.node.Residents;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * One incarnation of a node: the production replicas and journal, driven as {@code NodeLoop} and {@code
 * JournalThread} drive them. What outlives it is the {@link SimulatedHost}'s.
 */
final class SimulatedProcess implements SimulatedJournal.Host, Mailboxes, Outbox {

    /** What one arrival costs the loop. */
    private static final long ARRIVAL_NANOS = 2_000;

    private final SimulatedHost host;
    private final World world;
    private final SplittableRandom random;
    private final SimulatedJournal actor;
    private final Residents residents;
    private final Durability durability;
    private final SimulatedHosting hosting;
    private final SimulatedTimer timer;
    private final SimulatedEntrance entrance;

    private final Map<NodeId, List<Addressed>> outgoing = new TreeMap<>();
    private boolean isPassComing;
    private long busyUntilNanos;
    private boolean isAlive = true;

    /**
     * Recovers from the host's disk.
     *
     * @throws JournalDamaged if the journal is not what was written
     */
    SimulatedProcess(SimulatedHost host, Groups groups)
            throws IOException, JournalDamaged, JournalNewer {
        this.host = host;
        world = groups.first().world();
        random = world.randomness().of("process", host.index() * 1_000 + host.life());
        Journal journal = Journal.open(host.storage().disk(), world.swarm().journal());
        actor = new SimulatedJournal(journal, this);
        timer = new SimulatedTimer(world, host.clock(), this, random, this::passSoon);
        residents = new Residents(world.swarm().limits().requestsMax(), this::nowNanos, _ -> {});
        durability = residents.watched(actor);
        hosting = new SimulatedHosting(this, groups, residents);
        hosting.begin(journal);
        Members members = hosting.find(GroupId.FIRST).orElseThrow().recovered().members();
        entrance = new SimulatedEntrance(host, world, members);
    }

    private long nowNanos() {
        return host.clock().at(world.nowNanos());
    }

    /** Begins to listen and to tick. */
    void begin() {
        int version = Releases.understoodBy(host.index(), world);
        meet(host.id(), host.ties().incarnation(), version);
        greet();
        actor.wake();
    }

    /** The process is no more: nothing that it has in progress comes to anything. */
    void end() {
        isAlive = false;
    }

    private void greet() {
        later(entrance.greet(), this::greet);
    }

    boolean greeted(NodeId peer, long incarnation) {
        return entrance.greeted(peer, incarnation);
    }

    SimulatedHost host() {
        return host;
    }

    SimulatedEntrance entrance() {
        return entrance;
    }

    SimulatedJournal journal() {
        return actor;
    }

    /** The journal as the residents use it. */
    Durability durability() {
        return durability;
    }

    SimulatedHosting hosting() {
        return hosting;
    }

    void hear(NodeId peer, long incarnation, int clusterVersion, Addressed heard) {
        if (!entrance.hears(peer, incarnation)) return;
        meet(peer, incarnation, clusterVersion);
        if (!hosting.holds(heard.group())) world.saw(Situation.MESSAGE_FOR_A_GROUP_NOT_HELD);
        // A member may answer for a ring that it does not hold, and a fault may strike then.
        guard(
                () ->
                        hosting.forPeers()
                                .post(heard.group(), new Arrival.FromPeer(peer, heard.message())));
        passSoon();
    }

    private void meet(NodeId node, long incarnation, int clusterVersion) {
        if (residents.connected().contains(node)) return;
        postAll(new Arrival.Met(node, incarnation, clusterVersion));
    }

    @Override
    public Mailboxes mailboxes() {
        return this;
    }

    @Override
    public void post(GroupId group, Arrival arrival) {
        residents.post(group, arrival);
        passSoon();
    }

    @Override
    public void postAll(Arrival arrival) {
        residents.postAll(arrival);
        passSoon();
    }

    /** A process that does not run answers nothing, not even that it has too much to do. */
    void take(GroupId group, Supplier<Arrival.Request> request) {
        attempt(() -> request(group, request.get()));
    }

    /** Takes what a client asks, or refuses it. */
    void request(GroupId group, Arrival.Request request) {
        guard(
                () ->
                        entrance.whyNotServe()
                                .ifPresentOrElse(request::refuse, () -> post(group, request)));
    }

    void passSoon() {
        if (isPassComing) return;
        isPassComing = true;
        later(Math.max(wakeNanos(), busyUntilNanos - world.nowNanos()), this::pass);
    }

    private void pass() {
        int arrivals = residents.pass();
        hosting.look(nowNanos());
        if (residents.isDiskStalled()) world.saw(Situation.HUNG_DISK_NOTICED);
        flush();
        isPassComing = false;
        busyUntilNanos = world.nowNanos() + host.slowed(arrivals * ARRIVAL_NANOS);
        timer.set(residents.wakeNanos());
    }

    /** Does a step later, if this life goes on and is not paused; a fault in it ends the life. */
    @Override
    public void later(long nanos, SimulatedJournal.DiskStep step) {
        world.scheduler().after(nanos, () -> attempt(step));
    }

    @Override
    public void onDisk(long nanos, SimulatedJournal.DiskStep step) {
        later(
                nanos,
                () -> {
                    if (host.storage().isHung())
                        host.storage().whenItWorks(() -> onDisk(wakeNanos(), step));
                    else step.run();
                });
    }

    private void attempt(SimulatedJournal.DiskStep step) {
        if (!isAlive) return;
        if (host.isPaused()) host.whenResumed(() -> attempt(step));
        else guard(step);
    }

    private void guard(SimulatedJournal.DiskStep step) {
        try {
            step.run();
        } catch (ProcessEnds | MemoryDisk.PowerCut ends) {
            if (isAlive) host.endedAtFuse();
        } catch (IOException failed) {
            host.endedByDisk(failed);
        } catch (JournalDamaged damaged) {
            host.endedByDamage(damaged);
        }
    }

    @Override
    public void durable(GroupId group, long ticket) {
        hosting.durable(group, ticket);
    }

    @Override
    public void rolled() {
        world.saw(Situation.JOURNAL_ROLLED);
    }

    @Override
    public long wakeNanos() {
        return host.slowed(1_000 + random.nextInt(20_000));
    }

    @Override
    public long forceNanos() {
        return host.storage().forceNanos(host.slowness());
    }

    @Override
    public long readNanos() {
        return host.slowed(Randomness.exponential(random, world.swarm().disk().readMeanNanos()));
    }

    @Override
    public long prepareNanos() {
        return 3 * forceNanos();
    }

    /** Queues a message until the pass ends. */
    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        if (!entrance.takesPart()) return;
        outgoing.computeIfAbsent(to, absent -> new ArrayList<>())
                .add(new Addressed(group, message));
        if (host.isFuseLit() && random.nextInt(4) == 0) flush();
    }

    @Override
    public void flush() {
        for (Map.Entry<NodeId, List<Addressed>> peer : outgoing.entrySet()) {
            if (peer.getValue().isEmpty()) continue;
            host.burn();
            host.send(peer.getKey(), peer.getValue());
            peer.setValue(new ArrayList<>());
        }
    }
}
