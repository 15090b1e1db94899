package io.quorate.simulation.fault;

import io.quorate.replica.journal.MemoryDisk;
import io.quorate.replica.storage.MemoryStates;
import io.quorate.simulation.SwarmConfig;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedStateDirectories;
import io.quorate.simulation.node.SimulatedStorage;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;

/** Injects faults into disks and stores. */
final class DiskFaults {

    private static final long MILLISECOND = 1_000_000;

    private final World world;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final IntSupplier operations;
    private final SplittableRandom random;

    /**
     * @param operations how many the clients have begun
     */
    DiskFaults(
            World world,
            SimulatedCluster cluster,
            FaultHealer healer,
            IntSupplier operations,
            SplittableRandom random) {
        this.world = world;
        this.cluster = cluster;
        this.healer = healer;
        this.operations = operations;
        this.random = random;
    }

    private SimulatedHost victim() {
        return cluster.anyHost(random);
    }

    private long duration() {
        return Randomness.logarithmic(random, 20 * MILLISECOND, 3_000 * MILLISECOND);
    }

    /** The node ends at a disk operation to come; a node that is down, while it recovers. */
    void crashAtOperation() {
        SimulatedHost host = victim();
        if (random.nextBoolean()) {
            host.kill("killed, to end again in its recovery");
            host.startLater();
        }
        world.hit(Situation.CRASH_AT_A_DISK_OPERATION);
        MemoryDisk disk = host.storage().disk();
        MemoryStates states = host.storage().anyStates().files();
        int operations = 1 + random.nextInt(random.nextBoolean() ? 4 : 40);
        if (random.nextInt(3) > 0) disk.cutPowerAt(disk.operations() + operations);
        else states.cutPowerAt(states.operations() + operations);
    }

    void slow() {
        SimulatedHost host = victim();
        world.hit(Situation.SLOW_DISK);
        host.storage().slow((double) Randomness.logarithmic(random, 2, 200));
        healer.after(duration(), () -> host.storage().slow(1));
    }

    void stall() {
        world.hit(Situation.STALLED_DISK);
        SimulatedStorage storage = victim().storage();
        storage.hang();
        healer.after(2 * duration(), storage::unhang);
    }

    void fail() {
        MemoryDisk disk = victim().storage().disk();
        long operation = disk.operations() + 1 + random.nextInt(10);
        if (random.nextBoolean()) disk.failSyncFrom(operation);
        else disk.failWriteFrom(operation);
    }

    void fill() {
        SimulatedHost host = victim();
        world.hit(Situation.DISK_FULL);
        host.storage().fill();
        healer.after(duration(), () -> host.storage().freeSpace());
    }

    /** Whether a node may lose what it promised: never too many, or late in the run as many. */
    private boolean mayLose(SimulatedHost host) {
        return switch (world.swarm().diskLosses()) {
            case SURVIVABLE -> cluster.mayLose(host);
            case UNBOUNDED ->
                    !host.isLost() && operations.getAsInt() > world.swarm().operationsMin() / 5 * 4;
        };
    }

    private void lost() {
        if (!cluster.canDecide()) world.hit(Situation.QUORUM_LOST);
    }

    /**
     * Damages disks, and no journal's last segment: a bad last batch looks as a power cut leaves
     * it, so no protocol survives one that was acknowledged.
     */
    void corruptJournal() {
        SimulatedHost host = victim();
        List<String> segments = host.storage().segments();
        if (segments.size() < 2 || !mayLose(host)) return;
        String name = segments.get(random.nextInt(segments.size() - 1));
        world.hit(Situation.DISK_DAMAGED);
        host.corruption().markCorrupt();
        lost();
        try {
            corruptJournal(host.storage().disk(), name, segments.getFirst());
        } catch (IOException gone) {
            throw new AssertionError(gone);
        }
    }

    private void corruptJournal(MemoryDisk disk, String name, String other) throws IOException {
        int sector = MemoryDisk.SECTOR_BYTES;
        int sectors = disk.rawBytes(name).length / sector;
        int at = random.nextInt(sectors) * sector;
        byte[] bytes = new byte[sector];
        System.arraycopy(disk.rawBytes(name), at, bytes, 0, sector);
        switch (random.nextInt(4)) {
            case 0 -> bytes[random.nextInt(sector)] ^= (byte) (1 << random.nextInt(8));
            case 1 -> bytes = new byte[sector];
            case 2 -> random.nextBytes(bytes);
            default -> {
                int from = random.nextInt(sectors) * sector;
                System.arraycopy(disk.rawBytes(other), from, bytes, 0, sector);
            }
        }
        disk.corrupt(name, at, bytes);
    }

    /** Of never so many stores that a majority is not left: that is what finds who is wrong. */
    void corruptStore() {
        SimulatedHost host = victim();
        boolean isSurvivable = world.swarm().diskLosses() == SwarmConfig.DiskLosses.SURVIVABLE;
        if (!isSurvivable || host.process().isEmpty() || !cluster.mayLose(host)) return;
        world.hit(Situation.ROW_ROTTED);
        if (random.nextBoolean()) {
            host.storage().anyStatesOfAGroup().corruptRow();
        } else {
            host.storage().anyStatesOfAGroup().corruptDigest();
            host.kill("killed, to find another digest");
            host.startLater();
        }
    }

    void lose() {
        SimulatedHost host = victim();
        if (!mayLose(host)) return;
        world.hit(Situation.DISK_LOST);
        boolean comesBack = random.nextBoolean() && cluster.mayComeBackEmpty(host);
        host.loseDisk();
        lost();
        if (!comesBack) return;
        world.hit(Situation.DISK_BACK_EMPTY);
        host.comeBackEmpty();
    }

    void stallStore() {
        SimulatedStateDirectories states = victim().storage().anyStates();
        states.stallStore(true);
        healer.after(duration(), () -> states.stallStore(false));
    }

    void flushStore() {
        SimulatedHost host = victim();
        if (host.process().isEmpty()) return;
        world.hit(Situation.STORE_FLUSHED_BY_ITSELF);
        host.storage().anyStates().flushStore();
    }
}
