package io.quorate.simulation.node;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.replica.api.AddressedMessage;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.journal.JournalVersionException;
import io.quorate.replica.journal.MemoryDisk;
import io.quorate.replica.journal.ReusedSegments;
import io.quorate.replica.node.GroupScheduler;
import io.quorate.replica.node.Mailboxes;
import io.quorate.replica.standby.PromotionRequest;
import io.quorate.simulation.world.GroupMessage;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.RollingUpgrade;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * One incarnation of a node: the production replicas and journal, driven as {@code NodeLoop} and
 * {@code JournalThread} drive them. What outlives it is the {@link SimulatedHost}'s.
 */
public final class SimulatedProcess implements SimulatedJournal.Host, Mailboxes, Outbox {

    /** What one arrival costs the loop. */
    private static final long ARRIVAL_NANOS = 2_000;

    private final SimulatedHost host;
    private final World world;
    private final SplittableRandom random;
    private final SimulatedJournal actor;
    private final GroupScheduler residents;
    private final JournalPort durability;
    private final SimulatedGroupHost hosting;
    private final SimulatedTimer timer;
    private final SimulatedHandshake entrance;

    private final SortedMap<NodeId, List<GroupMessage>> outgoing = new TreeMap<>();
    private boolean isPassComing;
    private long dueNanos = Long.MAX_VALUE;
    private long busyUntilNanos;
    private boolean isAlive = true;

    /**
     * Recovers from the host's disk.
     *
     * @throws JournalCorruptException if the journal is not what was written
     */
    SimulatedProcess(SimulatedHost host, SimulatedGroups groups)
            throws IOException, JournalCorruptException, JournalVersionException {
        this.host = host;
        world = groups.first().world();
        random = world.randomness().of("process", host.index() * 1_000 + host.life());
        Journal journal = Journal.open(host.storage().disk(), world.swarm().journal());
        actor = new SimulatedJournal(journal, this);
        timer = new SimulatedTimer(world, host.clock(), this, random, this::passSoon);
        residents =
                new GroupScheduler(world.swarm().limits().requestsMax(), this::nowNanos, _ -> {});
        if (world.randomness().adaptsTimeouts()) residents.adaptTimeouts();
        durability = residents.watched(actor);
        hosting = new SimulatedGroupHost(this, groups, residents);
        hosting.begin(journal);
        if (ReusedSegments.isLastReused(host.storage().disk()))
            world.hit(Situation.REUSED_SEGMENT_RECOVERED);
        Members members = hosting.find(GroupId.FIRST).orElseThrow().recovered().members();
        entrance = new SimulatedHandshake(host, world, members);
    }

    private long nowNanos() {
        return host.clock().at(world.nowNanos());
    }

    /** Begins to listen and to tick. */
    void begin() {
        int version = RollingUpgrade.understoodBy(host.index(), world);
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

    SimulatedHandshake entrance() {
        return entrance;
    }

    public SimulatedJournal journal() {
        return actor;
    }

    /** The journal as the residents use it. */
    JournalPort durability() {
        return durability;
    }

    public SimulatedGroupHost hosting() {
        return hosting;
    }

    void receive(NodeId peer, long incarnation, int clusterVersion, GroupMessage heard) {
        if (!entrance.hears(peer, incarnation)) return;
        meet(peer, incarnation, clusterVersion);
        if (!hosting.holds(heard.group())) world.hit(Situation.MESSAGE_FOR_A_GROUP_NOT_HELD);
        if (heard.message() instanceof AddressedMessage its
                && hosting.find(heard.group())
                        .filter(replica -> replica.id().replicaNumber() != its.to())
                        .isPresent()) world.hit(Situation.MESSAGE_FOR_ANOTHER_REPLICA);
        // A member may answer for a ring that it does not hold, and a fault may strike then.
        guard(() ->
                hosting.forPeers()
                        .post(heard.group(), new ReplicaInput.FromPeer(peer, heard.message())));
        passSoon();
    }

    private void meet(NodeId node, long incarnation, int clusterVersion) {
        if (residents.connected().contains(node)) return;
        postAll(new ReplicaInput.PeerConnected(node, incarnation, clusterVersion));
    }

    @Override
    public Mailboxes mailboxes() {
        return this;
    }

    @Override
    public void post(GroupId group, ReplicaInput arrival) {
        residents.post(group, arrival);
        passSoon();
    }

    @Override
    public void postAll(ReplicaInput arrival) {
        residents.postAll(arrival);
        passSoon();
    }

    /** A process that does not run answers nothing, not even that it has too much to do. */
    void take(GroupId group, Supplier<ReplicaInput.Request> request) {
        attempt(() -> request(group, request.get()));
    }

    /** Takes what a client asks, or refuses it. */
    void request(GroupId group, ReplicaInput.Request asked) {
        ReplicaInput.Request request =
                host.isWitness() ? host.removalCheck().observe(group, asked) : asked;
        guard(() ->
                entrance.whyNotServe()
                        .or(() -> hosting.whyNotServe(group))
                        .ifPresentOrElse(request::refuse, () -> post(group, request)));
    }

    /** An operator asks for the promotion of this node's site. */
    public void promote(PromotionRequest request) {
        attempt(() -> hosting.standby().promote(request));
        passSoon();
    }

    void passSoon() {
        if (isPassComing) return;
        isPassComing = true;
        later(Math.max(wakeNanos(), busyUntilNanos - world.nowNanos()), this::pass);
    }

    private void pass() {
        if (nowNanos() > dueNanos) residents.delayed(nowNanos(), nowNanos() - dueNanos);
        int arrivals = residents.pass();
        hosting.look(nowNanos());
        if (residents.isDiskStalled()) world.hit(Situation.HUNG_DISK_NOTICED);
        flush();
        isPassComing = false;
        busyUntilNanos = world.nowNanos() + host.slowed(arrivals * ARRIVAL_NANOS);
        timer.set(residents.wakeNanos());
        dueNanos = Math.max(nowNanos(), residents.wakeNanos());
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
        } catch (SimulatedCrash | MemoryDisk.PowerCut ends) {
            if (isAlive) host.endedAtCrashPoint();
        } catch (IOException failed) {
            host.endedByDisk(failed);
        } catch (JournalCorruptException damaged) {
            host.endedByCorruption(damaged);
        }
    }

    @Override
    public void durable(GroupId group, long ticket) {
        hosting.durable(group, ticket);
    }

    @Override
    public void rolled() {
        world.hit(Situation.JOURNAL_ROLLED);
    }

    @Override
    public int clusterVersion() {
        return hosting.find(GroupId.FIRST).orElseThrow().state().clusterVersion();
    }

    @Override
    public long wakeNanos() {
        return host.slowed(1_000 + random.nextInt(20_000));
    }

    @Override
    public long forceNanos() {
        return host.storage().fsyncNanos(host.slowness());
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
                .add(new GroupMessage(group, message));
        if (host.isCrashArmed() && random.nextInt(4) == 0) flush();
    }

    @Override
    public void flush() {
        while (!outgoing.isEmpty()) {
            host.crashPoint();
            Map.Entry<NodeId, List<GroupMessage>> peer = outgoing.pollFirstEntry();
            host.send(peer.getKey(), peer.getValue());
        }
    }
}
