package io.quorate.simulation.node;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.journal.JournalVersionException;
import io.quorate.replica.journal.MemoryDisk;
import io.quorate.replica.standby.PromotionState;
import io.quorate.simulation.SoleSurvivorPhase;
import io.quorate.simulation.check.PromotionCheck;
import io.quorate.simulation.check.RemovalCheck;
import io.quorate.simulation.world.GroupMessage;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.RollingUpgrade;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.SimulatedNetwork;
import io.quorate.simulation.world.SimulatedRing;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What a node runs on: its disk, its store's files, its clock and its power, which outlive its
 * processes, and the faults that they have at the moment.
 */
public final class SimulatedHost implements SimulatedNetwork.Receiver {

    /** How long a process takes to end up listening. */
    private static final long START_MEAN_NANOS = 5_000_000;

    /** No fuse is lit. */
    private static final int NEVER = -1;

    /** Whoever waits for a response of this node's processes. */
    public interface Caller {

        /** The process ended, and its system closes the connection. */
        void connectionClosed();
    }

    private final NodeId id;
    private final int index;
    private final Members firstMembers;
    private final SimulatedGroups groups;
    private final World world;
    private final SplittableRandom random;
    private final SimulatedClock clock;
    private final DiskCorruption corruption;
    private final RemovalCheck removalCheck;
    private final Set<Caller> callers = new LinkedHashSet<>();
    private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
    private final List<NodeId> ids;

    private SimulatedStorage storage;
    private SimulatedJournalBinding ties;
    private SimulatedNetwork network;
    private Optional<SimulatedProcess> process = Optional.empty();
    private boolean isListening;
    private boolean isPaused;
    private long pausedAtNanos;
    private long resumedAtNanos;
    private long lastPauseNanos;
    private boolean isLost;
    private boolean isRetired;
    private Optional<SoleSurvivorPhase> survival = Optional.empty();
    private Optional<PromotionCheck> promotionCheck = Optional.empty();
    private boolean isPromoted;
    private int incarnation;
    private int crashCountdown = NEVER;
    private double slowness = 1;

    public SimulatedHost(
            NodeId id, List<NodeId> ids, Members firstMembers, SimulatedGroups groups) {
        this.id = id;
        this.ids = ids;
        this.index = ids.indexOf(id);
        this.firstMembers = firstMembers;
        this.groups = groups;
        world = groups.first().world();
        random = world.randomness().of("host", index);
        storage = new SimulatedStorage(world, random.split());
        ties = SimulatedJournalBinding.first(index);
        clock = new SimulatedClock(random.nextLong());
        corruption = new DiskCorruption(id);
        removalCheck = new RemovalCheck(id);
    }

    public void connect(SimulatedNetwork to) {
        network = to;
    }

    public NodeId id() {
        return id;
    }

    public int index() {
        return index;
    }

    int indexOf(NodeId node) {
        return ids.indexOf(node);
    }

    /** The members as the node was told of them when it was set up. */
    public Members firstMembers() {
        return firstMembers;
    }

    /** What its data directory says of it. */
    public SimulatedJournalBinding ties() {
        return ties;
    }

    public SimulatedStorage storage() {
        return storage;
    }

    public SimulatedClock clock() {
        return clock;
    }

    @Override
    public int life() {
        return incarnation;
    }

    @Override
    public boolean isUp() {
        return process.isPresent() && isListening;
    }

    public boolean isPaused() {
        return isPaused;
    }

    /** Whether a ping from that host would get its answer now. */
    public boolean answers(int asker) {
        return !isPaused && !network.isCut(index, asker);
    }

    /** Whether it was ever started. */
    public boolean wasSetUp() {
        return incarnation > 0;
    }

    /**
     * Whether this node cannot be counted on: its disk is gone, or corrupt and not repaired yet.
     */
    public boolean isLost() {
        return isGone() || corruption.isCorrupt() || storage.isCorrupt();
    }

    /** Whether this node will not come back: its disk is gone, or refused as corrupt. */
    public boolean isGone() {
        return isLost;
    }

    /** From now on it is the cluster's only node, and has a history of its own. */
    public void survive(SoleSurvivorPhase observer) {
        survival = Optional.of(observer);
    }

    Optional<SoleSurvivorPhase> survival() {
        return survival;
    }

    /** From now on a promotion may make it part of another history, as it does if it is new. */
    public void observe(PromotionCheck check) {
        promotionCheck = Optional.of(check);
        isPromoted = !wasSetUp();
    }

    /** The check of the history after a promotion, if this node belongs to that. */
    Optional<PromotionCheck> promoted() {
        return promotionCheck.filter(_ -> isPromoted);
    }

    void store(PromotionState state) {
        storage.store(state);
        promotionCheck.ifPresent(check -> check.stored(this, state));
    }

    /** Whether what it does belongs to the true history. */
    public boolean isWitness() {
        return !ties.isSecond() && survival.isEmpty() && !isPromoted;
    }

    public boolean isLeader() {
        return world.invariants().isLeader(index);
    }

    public Optional<SimulatedProcess> process() {
        return process;
    }

    public Optional<SimulatedReplica> replica(GroupId group) {
        return process.flatMap(its -> its.hosting().find(group));
    }

    /** Starts a process, unless there is one or the node is lost. */
    public void start() {
        if (process.isPresent() || isRetired || (isLost && !ties.isSecond())) return;
        incarnation++;
        isPaused = false;
        clock.woken(world.nowNanos());
        deferred.clear();
        network.closeAllOf(index);
        hangUp();
        if (storage.promotion().pending(id).isPresent()) {
            isPromoted = true;
            network.dropAllTo(index);
        }
        try {
            var born = new SimulatedProcess(this, groups);
            process = Optional.of(born);
            isListening = false;
            world.event("starts", index, incarnation, "life " + incarnation);
            if (incarnation > 1) world.hit(Situation.RESTART);
            born.later(Randomness.exponential(random, START_MEAN_NANOS), () -> listen(born));
        } catch (MemoryDisk.PowerCut cut) {
            world.hit(Situation.CRASH_IN_RECOVERY);
            if (random.nextBoolean()) ended("killed in recovery", false);
            else ended("power lost in recovery", true);
            startLater();
        } catch (IOException failed) {
            ended("cannot read its disk: " + failed.getMessage(), false);
            startLater();
        } catch (JournalCorruptException damaged) {
            refuse(damaged);
        } catch (JournalVersionException newer) {
            throw new InvariantViolation(id + " finds a journal of the future", newer);
        }
    }

    private void listen(SimulatedProcess born) {
        isListening = true;
        born.begin();
    }

    private void refuse(JournalCorruptException damaged) {
        corruption.requireInjected(damaged.getMessage());
        world.hit(Situation.DAMAGE_REFUSED);
        world.event("refuses", index, 0, damaged.getMessage());
        lost();
    }

    /** The process ends; what it wrote stays in the page cache. */
    public void kill(String why) {
        if (process.isEmpty()) return;
        world.hit(Situation.PROCESS_KILLED);
        ended(why, false);
        network.closeAllOf(index);
        hangUp();
    }

    /** The power goes; of what was not synced, anything may be left. Nobody is told. */
    public void losePower(String why) {
        if (process.isPresent()) ended(why, true);
    }

    private void ended(String why, boolean isPowerLost) {
        world.hit(Situation.CRASH);
        if (isLeader()) world.hit(Situation.LEADER_CRASHED);
        world.event("ends", index, isPowerLost ? 1 : 0, why);
        process.ifPresent(SimulatedProcess::end);
        process = Optional.empty();
        isListening = false;
        crashCountdown = NEVER;
        for (SimulatedGroup group : groups.all()) group.world().invariants().ended(index);
        for (SimulatedRing ring : groups.rings()) ring.node(this).closed();
        if (isPowerLost) storage.losePower();
        else storage.endProcess();
    }

    private void hangUp() {
        List<Caller> all = List.copyOf(callers);
        callers.clear();
        for (Caller caller : all) caller.connectionClosed();
    }

    /** Starts again after a while. */
    public void startLater() {
        startAfter(Randomness.logarithmic(random, 2_000_000, 1_500_000_000));
    }

    void startAfter(long nanos) {
        int its = incarnation;
        world.scheduler().after(nanos, () -> startIfStill(its));
    }

    private void startIfStill(int its) {
        if (incarnation == its) start();
    }

    /** The disk is gone with all that was on it, and the node with it. */
    public void loseDisk() {
        losePower("loses its disk");
        lost();
    }

    private void lost() {
        isLost = true;
        for (SimulatedRing ring : groups.rings()) ring.node(this).lost();
    }

    /** Somebody puts an empty disk in the lost one's place, and starts the node as ever. */
    public void comeBackEmpty() {
        storage = new SimulatedStorage(world, random.split());
        ties = ties.second();
        startLater();
    }

    /** The process ends, and no start that was planned comes to pass. */
    public void turnOff() {
        kill("turned off");
        if (wasSetUp()) incarnation++;
    }

    /** The node was removed, and is turned off for good. */
    public void retire() {
        kill("taken out of use");
        isRetired = true;
    }

    /** What is wrong with the bytes on its disk. */
    public DiskCorruption corruption() {
        return corruption;
    }

    public void pause() {
        if (!isPaused) pausedAtNanos = world.nowNanos();
        isPaused = true;
    }

    /** The length of a pause that has just ended, as a real loop reports it; else 0. */
    public long pausedNanos() {
        return world.nowNanos() - resumedAtNanos < 480_000_000 ? lastPauseNanos : 0;
    }

    /** The process runs again; what came meanwhile is taken in any order. */
    public void resume() {
        if (!isPaused) return;
        isPaused = false;
        resumedAtNanos = world.nowNanos();
        lastPauseNanos = resumedAtNanos - pausedAtNanos;
        clock.woken(world.nowNanos());
        while (!deferred.isEmpty()) {
            world.scheduler().after(random.nextInt(200_000), deferred.poll());
        }
    }

    void whenResumed(Runnable step) {
        deferred.add(step);
    }

    /** The process ends after so many of the things that it asks of the outside. */
    public void armCrash(int steps) {
        if (process.isPresent()) crashCountdown = steps;
    }

    boolean isCrashArmed() {
        return crashCountdown != NEVER;
    }

    /** One step on the way to where a lit fuse ends the process. */
    public void crashPoint() {
        if (crashCountdown == NEVER) return;
        if (crashCountdown-- == 0) {
            world.hit(Situation.CRASH_INSIDE_A_TURN);
            throw new SimulatedCrash();
        }
    }

    /** A fuse has burnt down, of the process or of its disk. */
    void endedAtCrashPoint() {
        if (random.nextBoolean()) kill("killed in the middle");
        else losePower("power lost in the middle");
        startLater();
    }

    /** The disk failed a write or a force, so the process ended itself. */
    void endedByDisk(IOException failed) {
        world.hit(Situation.DISK_ERROR);
        kill("its disk failed: " + failed.getMessage());
        startLater();
    }

    /** The journal read something else than it wrote, so the process ended itself. */
    void endedByCorruption(JournalCorruptException damaged) {
        corruption.requireInjected(damaged.getMessage());
        kill("its journal is damaged: " + damaged.getMessage());
        startLater();
    }

    /** Everything takes this many times as long. */
    public void slow(double times) {
        slowness = times;
    }

    double slowness() {
        return slowness;
    }

    long slowed(long nanos) {
        return (long) (nanos * slowness);
    }

    /** Everything that can be made good is; a node that is not lost runs. */
    public void heal() {
        slow(1);
        storage.heal();
        clock.rate(world.nowNanos(), 1);
        crashCountdown = NEVER;
        resume();
        start();
    }

    void send(NodeId to, List<GroupMessage> messages) {
        network.send(index, ids.indexOf(to), messages);
    }

    @Override
    public void received(int from, GroupMessage message) {
        if (!isUp()) return;
        int version = RollingUpgrade.understoodBy(from, world);
        process.get().receive(ids.get(from), network.incarnation(from), version, message);
    }

    @Override
    public long incarnation() {
        return ties.incarnation();
    }

    @Override
    public boolean takes(int from, long incarnation) {
        return process.get().greeted(ids.get(from), incarnation);
    }

    @Override
    public boolean knowsRemovalOf(int peer) {
        return replica(GroupId.FIRST)
                .flatMap(first -> first.state().members())
                .filter(members -> members.isRemoved(ids.get(peer)))
                .isPresent();
    }

    /** Whether a peer answers a ping of this node by saying that it was removed. */
    boolean isToldOfRemovalBy(NodeId peer) {
        return network.tellsOfRemoval(index, ids.indexOf(peer));
    }

    public RemovalCheck removalCheck() {
        return removalCheck;
    }

    /** Introduces this node to a peer; who answers is told to the same life. */
    void greet(NodeId peer, Consumer<Boolean> response) {
        network.greet(index, ids.indexOf(peer), response);
    }

    @Override
    public void closed(int from) {
        if (isUp()) process.get().postAll(new ReplicaInput.PeerClosed(ids.get(from)));
    }

    /** A client asks for something. Answers whether somebody listens. */
    public boolean request(GroupId group, Caller caller, Supplier<ReplicaInput.Request> request) {
        if (!isUp()) return false;
        callers.add(caller);
        process.get().take(group, request);
        return true;
    }

    /** An operator asks for something; if nobody listens it is lost. */
    public void ask(GroupId group, ReplicaInput.Request request) {
        if (isUp()) process.get().request(group, request);
    }

    /** The same for a command. Nobody hears of a failure. */
    public void propose(GroupId group, Command command, Runnable done) {
        var response =
                new WriteCallback() {
                    @Override
                    public void done(Outcome outcome, ReplicaPosition standing) {
                        done.run();
                    }

                    @Override
                    public void failed(Failure failure) {}
                };
        ask(group, new ReplicaInput.Write(CommandCodec.encode(command), response));
    }

    /** A caller has its response, or waits no more. */
    public void forget(Caller caller) {
        callers.remove(caller);
    }
}
