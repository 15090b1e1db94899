package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.replica.Arrival;
import io.quorate.replica.Failure;
import io.quorate.replica.Standing;
import io.quorate.replica.WriteAnswer;
import io.quorate.replica.journal.JournalDamaged;
import io.quorate.replica.journal.JournalNewer;
import io.quorate.replica.journal.MemoryDisk;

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
final class SimulatedHost implements SimulatedNetwork.Receiver {

    /** How long a process takes to end up listening. */
    private static final long START_MEAN_NANOS = 5_000_000;

    /** No fuse is lit. */
    private static final int NEVER = -1;

    /** Whoever waits for a response of this node's processes. */
    interface Caller {

        /** The process ended, and its system closes the connection. */
        void connectionClosed();
    }

    private final NodeId id;
    private final int index;
    private final Members firstMembers;
    private final Groups groups;
    private final World world;
    private final SplittableRandom random;
    private final NodeClock clock;
    private final Damage damage;
    private final Set<Caller> callers = new LinkedHashSet<>();
    private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
    private final List<NodeId> ids;

    private SimulatedStorage storage;
    private SimulatedTies ties;
    private SimulatedNetwork network;
    private Optional<SimulatedProcess> process = Optional.empty();
    private boolean isListening;
    private boolean isPaused;
    private long pausedAtNanos;
    private long resumedAtNanos;
    private long lastPauseNanos;
    private boolean isLost;
    private boolean isRetired;
    private Optional<Survival> survival = Optional.empty();
    private int life;
    private int fuse = NEVER;
    private double slowness = 1;

    SimulatedHost(NodeId id, List<NodeId> ids, Members firstMembers, Groups groups) {
        this.id = id;
        this.ids = ids;
        this.index = ids.indexOf(id);
        this.firstMembers = firstMembers;
        this.groups = groups;
        world = groups.first().world();
        random = world.randomness().of("host", index);
        storage = new SimulatedStorage(world, random.split());
        ties = SimulatedTies.first(index);
        clock = new NodeClock(random.nextLong());
        damage = new Damage(id);
    }

    void connect(SimulatedNetwork to) {
        network = to;
    }

    NodeId id() {
        return id;
    }

    int index() {
        return index;
    }

    /** The members as the node was told of them when it was set up. */
    Members firstMembers() {
        return firstMembers;
    }

    /** What its data directory says of it. */
    SimulatedTies ties() {
        return ties;
    }

    SimulatedStorage storage() {
        return storage;
    }

    NodeClock clock() {
        return clock;
    }

    @Override
    public int life() {
        return life;
    }

    @Override
    public boolean isUp() {
        return process.isPresent() && isListening;
    }

    boolean isPaused() {
        return isPaused;
    }

    /** Whether it was ever started. */
    boolean wasSetUp() {
        return life > 0;
    }

    /** Whether this node cannot be counted on: its disk is gone, or corrupt and not repaired yet. */
    boolean isLost() {
        return isGone() || damage.isThere() || storage.isRotten();
    }

    /** Whether this node will not come back: its disk is gone, or refused as corrupt. */
    boolean isGone() {
        return isLost;
    }

    /** From now on it is the cluster's only node, and has a history of its own. */
    void survive(Survival observer) {
        survival = Optional.of(observer);
    }

    Optional<Survival> survival() {
        return survival;
    }

    /** Whether what it does belongs to the true history. */
    boolean isWitness() {
        return !ties.isSecond() && survival.isEmpty();
    }

    boolean isLeader() {
        return world.invariants().isLeader(index);
    }

    Optional<SimulatedProcess> process() {
        return process;
    }

    Optional<SimulatedReplica> replica(GroupId group) {
        return process.flatMap(its -> its.hosting().find(group));
    }

    /** Starts a process, unless there is one or the node is lost. */
    void start() {
        if (process.isPresent() || isRetired || (isLost && !ties.isSecond())) return;
        life++;
        isPaused = false;
        clock.woken(world.nowNanos());
        deferred.clear();
        network.closeAllOf(index);
        hangUp();
        try {
            var born = new SimulatedProcess(this, groups);
            process = Optional.of(born);
            isListening = false;
            world.event("starts", index, life, "life " + life);
            if (life > 1) world.saw(Situation.RESTART);
            born.later(Randomness.exponential(random, START_MEAN_NANOS), () -> listen(born));
        } catch (MemoryDisk.PowerCut cut) {
            world.saw(Situation.CRASH_IN_RECOVERY);
            if (random.nextBoolean()) ended("killed in recovery", false);
            else ended("power lost in recovery", true);
            startLater();
        } catch (IOException failed) {
            ended("cannot read its disk: " + failed.getMessage(), false);
            startLater();
        } catch (JournalDamaged damaged) {
            refuse(damaged);
        } catch (JournalNewer newer) {
            throw new InvariantViolation(id + " finds a journal of the future", newer);
        }
    }

    private void listen(SimulatedProcess born) {
        isListening = true;
        born.begin();
    }

    private void refuse(JournalDamaged damaged) {
        damage.requireDone(damaged.getMessage());
        world.saw(Situation.DAMAGE_REFUSED);
        world.event("refuses", index, 0, damaged.getMessage());
        lost();
    }

    /** The process ends; what it wrote stays in the page cache. */
    void kill(String why) {
        if (process.isEmpty()) return;
        world.saw(Situation.PROCESS_KILLED);
        ended(why, false);
        network.closeAllOf(index);
        hangUp();
    }

    /** The power goes; of what was not synced, anything may be left. Nobody is told. */
    void losePower(String why) {
        if (process.isPresent()) ended(why, true);
    }

    private void ended(String why, boolean isPowerLost) {
        world.saw(Situation.CRASH);
        if (isLeader()) world.saw(Situation.LEADER_CRASHED);
        world.event("ends", index, isPowerLost ? 1 : 0, why);
        process.ifPresent(SimulatedProcess::end);
        process = Optional.empty();
        isListening = false;
        fuse = NEVER;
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
    void startLater() {
        startAfter(Randomness.logarithmic(random, 2_000_000, 1_500_000_000));
    }

    void startAfter(long nanos) {
        int its = life;
        world.scheduler().after(nanos, () -> startIfStill(its));
    }

    private void startIfStill(int its) {
        if (life == its) start();
    }

    /** The disk is gone with all that was on it, and the node with it. */
    void loseDisk() {
        losePower("loses its disk");
        lost();
    }

    private void lost() {
        isLost = true;
        for (SimulatedRing ring : groups.rings()) ring.node(this).lost();
    }

    /** Somebody puts an empty disk in the lost one's place, and starts the node as ever. */
    void comeBackEmpty() {
        storage = new SimulatedStorage(world, random.split());
        ties = ties.second();
        startLater();
    }

    /** The process ends, and no start that was planned comes to pass. */
    void turnOff() {
        kill("turned off");
        if (wasSetUp()) life++;
    }

    /** The node was removed, and is turned off for good. */
    void retire() {
        kill("taken out of use");
        isRetired = true;
    }

    /** What is wrong with the bytes on its disk. */
    Damage damage() {
        return damage;
    }

    void pause() {
        if (!isPaused) pausedAtNanos = world.nowNanos();
        isPaused = true;
    }

    /** The length of a pause that has just ended, as a real loop reports it; else 0. */
    long pausedNanos() {
        return world.nowNanos() - resumedAtNanos < 480_000_000 ? lastPauseNanos : 0;
    }

    /** The process runs again; what came meanwhile is taken in any order. */
    void resume() {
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
    void lightFuse(int steps) {
        if (process.isPresent()) fuse = steps;
    }

    boolean isFuseLit() {
        return fuse != NEVER;
    }

    /** One step on the way to where a lit fuse ends the process. */
    void burn() {
        if (fuse == NEVER) return;
        if (fuse-- == 0) {
            world.saw(Situation.CRASH_INSIDE_A_TURN);
            throw new ProcessEnds();
        }
    }

    /** A fuse has burnt down, of the process or of its disk. */
    void endedAtFuse() {
        if (random.nextBoolean()) kill("killed in the middle");
        else losePower("power lost in the middle");
        startLater();
    }

    /** The disk failed a write or a force, so the process ended itself. */
    void endedByDisk(IOException failed) {
        world.saw(Situation.DISK_ERROR);
        kill("its disk failed: " + failed.getMessage());
        startLater();
    }

    /** The journal read something else than it wrote, so the process ended itself. */
    void endedByDamage(JournalDamaged damaged) {
        damage.requireDone(damaged.getMessage());
        kill("its journal is damaged: " + damaged.getMessage());
        startLater();
    }

    /** Everything takes this many times as long. */
    void slow(double times) {
        slowness = times;
    }

    double slowness() {
        return slowness;
    }

    long slowed(long nanos) {
        return (long) (nanos * slowness);
    }

    /** Everything that can be made good is; a node that is not lost runs. */
    void heal() {
        slow(1);
        storage.heal();
        clock.rate(world.nowNanos(), 1);
        fuse = NEVER;
        resume();
        start();
    }

    void send(NodeId to, List<Addressed> messages) {
        network.send(index, ids.indexOf(to), messages);
    }

    @Override
    public void received(int from, Addressed message) {
        if (!isUp()) return;
        int version = Releases.understoodBy(from, world);
        process.get().hear(ids.get(from), network.incarnation(from), version, message);
    }

    @Override
    public long incarnation() {
        return ties.incarnation();
    }

    @Override
    public boolean takes(int from, long incarnation) {
        return process.get().greeted(ids.get(from), incarnation);
    }

    /** Introduces this node to a peer; who answers is told to the same life. */
    void greet(NodeId peer, Consumer<Boolean> answer) {
        network.greet(index, ids.indexOf(peer), answer);
    }

    @Override
    public void closed(int from) {
        if (isUp()) process.get().postAll(new Arrival.PeerClosed(ids.get(from)));
    }

    /** A client asks for something. Answers whether somebody listens. */
    boolean request(GroupId group, Caller caller, Supplier<Arrival.Request> request) {
        if (!isUp()) return false;
        callers.add(caller);
        process.get().take(group, request);
        return true;
    }

    /** An operator asks for something; if nobody listens it is lost. */
    void ask(GroupId group, Arrival.Request request) {
        if (isUp()) process.get().request(group, request);
    }

    /** The same for a command. Nobody hears of a failure. */
    void propose(GroupId group, Command command, Runnable done) {
        var answer =
                new WriteAnswer() {
                    @Override
                    public void done(Outcome outcome, Standing standing) {
                        done.run();
                    }

                    @Override
                    public void failed(Failure failure) {}
                };
        ask(group, new Arrival.Write(CommandCodec.encode(command), answer));
    }

    /** A caller has its response, or waits no more. */
    void forget(Caller caller) {
        callers.remove(caller);
    }
}
