package io.quorate.simulation.node;

import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.MemoryDisk;
import io.quorate.replica.standby.PromotionState;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/** A node's disk with the journal and the states on it, and its current faults. */
public final class SimulatedStorage {

    /** The longest that a force takes on a disk that does not hang. */
    private static final long FSYNC_NANOS_MAX = 3_000_000_000L;

    private final World world;
    private final SplittableRandom random;
    private final MemoryDisk disk;
    private final Map<GroupId, SimulatedStateDirectories> states = new TreeMap<>();
    private final Map<GroupId, GroupId> logs = new TreeMap<>();
    private final Set<GroupId> begunLogs = new TreeSet<>();
    private final List<Runnable> hanging = new ArrayList<>();
    private Directory roster = Directory.EMPTY;
    private PromotionState promotion = PromotionState.NONE;
    private OptionalLong removedInEpoch = OptionalLong.empty();
    private double slowness = 1;
    private boolean isHung;

    SimulatedStorage(World world, SplittableRandom random) {
        this.world = world;
        this.random = random;
        disk = new MemoryDisk(random.nextLong());
        states(GroupId.FIRST);
    }

    /** Where the journal is. */
    public MemoryDisk disk() {
        return disk;
    }

    /** The names of the journal's segments, the oldest first. */
    public List<String> segments() {
        return disk.list().stream()
                .map(Disk.Name::name)
                .filter(name -> name.endsWith(".journal"))
                .sorted()
                .toList();
    }

    /** Where a group's states are. */
    public SimulatedStateDirectories states(GroupId group) {
        return states.computeIfAbsent(
                logs.getOrDefault(group, group),
                _ -> new SimulatedStateDirectories(random.split()));
    }

    /** Whether a log begins empty on this disk for the first time. */
    boolean isFirstOpening(GroupId log) {
        return begunLogs.add(log);
    }

    /** A replica of a group is opened. {@link #states} gives its files from now on. */
    void opened(GroupId group, GroupId log) {
        logs.put(group, log);
    }

    /** The directory that the node has stored last. */
    public Directory roster() {
        return roster;
    }

    public void store(Directory next) {
        roster = next;
    }

    /** What the node has stored last about promotions. */
    public PromotionState promotion() {
        return promotion;
    }

    void store(PromotionState next) {
        promotion = next;
    }

    /** What the node has stored about its removal. */
    OptionalLong removedInEpoch() {
        return removedInEpoch;
    }

    void storeRemoval(long epoch) {
        removedInEpoch = OptionalLong.of(epoch);
    }

    /** Deletes the states of ended groups and of retired replicas. */
    void deleteRetired(NodeId self) {
        states.keySet().removeIf(new Roster(roster, self)::isRetired);
    }

    /** The states of any group. */
    public SimulatedStateDirectories anyStates() {
        return List.copyOf(states.values()).get(random.nextInt(states.size()));
    }

    /** The states of any group that is no ring. */
    public SimulatedStateDirectories anyStatesOfAGroup() {
        var all = states.values().stream().filter(each -> !each.isOfARing()).toList();
        return all.get(random.nextInt(all.size()));
    }

    /** Whether the store of any group is corrupt. */
    public boolean isCorrupt() {
        return states.values().stream().anyMatch(SimulatedStateDirectories::isCorrupt);
    }

    /** Everything takes this many times as long. */
    public void slow(double times) {
        slowness = times;
    }

    /** No call to the disk returns until {@link #unhang}. A process can still start. */
    public void hang() {
        isHung = true;
    }

    public void unhang() {
        isHung = false;
        hanging.forEach(Runnable::run);
        hanging.clear();
    }

    boolean isHung() {
        return isHung;
    }

    void whenItWorks(Runnable step) {
        hanging.add(step);
    }

    /** There is no room for anything more. */
    public void fill() {
        disk.capacity(disk.bytes());
        states.values().forEach(each -> each.files().fill(true));
    }

    /** There is room, and the store takes what comes. */
    public void freeSpace() {
        disk.capacity(Long.MAX_VALUE);
        states.values().forEach(each -> each.files().fill(false));
    }

    /**
     * How long a force takes that begins now, on a node that is so many times slower than usual.
     */
    long fsyncNanos(double nodeSlowness) {
        long mean = (long) (world.swarm().disk().forceMeanNanos() * slowness * nodeSlowness);
        long usual = mean / 5 + Randomness.exponential(random, Math.max(1, mean));
        return Math.min(usual, FSYNC_NANOS_MAX);
    }

    /** The power goes; of what was not synced, anything may be left. */
    public void losePower() {
        MemoryDisk.Surviving[] all = MemoryDisk.Surviving.values();
        MemoryDisk.Surviving kept = all[random.nextInt(all.length)];
        world.hit(Situation.POWER_LOST);
        switch (kept) {
            case NOTHING -> world.hit(Situation.UNFORCED_WRITES_LOST);
            case SOME_SECTORS, TORN_LAST_WRITE -> world.hit(Situation.UNFORCED_WRITES_TORN);
            case EVERYTHING -> {}
        }
        disk.losePower(kept);
        states.values().forEach(each -> each.losePower(kept));
    }

    /** The process ends; what it wrote stays in the page cache, but for the store's memory. */
    void endProcess() {
        disk.endProcess();
        states.values().forEach(each -> each.losePower(MemoryDisk.Surviving.EVERYTHING));
    }

    /** Nothing is slow, full or about to fail any more. */
    void heal() {
        slow(1);
        unhang();
        freeSpace();
        disk.cutPowerAt(Long.MAX_VALUE);
        disk.failSyncFrom(Long.MAX_VALUE);
        disk.failWriteFrom(Long.MAX_VALUE);
        states.values().forEach(SimulatedStateDirectories::heal);
    }
}
