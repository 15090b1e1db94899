package io.quorate.boot.storage;

import io.quorate.api.grpc.NodeApi;
import io.quorate.call.memory.CallMemory;
import io.quorate.core.BudgetShare;
import io.quorate.core.directory.Directory;
import io.quorate.core.state.row.LatestCache;
import io.quorate.replica.snapshot.SnapshotLimits;
import io.quorate.replica.watch.WatchLimits;

import java.util.stream.IntStream;

/**
 * Divides a node's memory into budgets. Any memory use that grows with the number of groups or
 * rings must come from one of these budgets, and be counted in this record's totals.
 *
 * @param heapLimit the heap size, in bytes
 * @param directLimit the direct (off-heap) memory size, in bytes
 */
public record MemoryBudget(long heapLimit, long directLimit) {

    private static final long MIB = 1 << 20;

    /** What the JVM can use of the default 384 MiB heap. A smaller heap scales budgets down. */
    private static final long FULL_HEAP_BYTES = 368 * MIB;

    /** The heap reserved for the node itself, without groups or cache. Measured use: 12 MiB. */
    private static final long RUNTIME_BYTES = 16 * MIB;

    /** The heap budget for each group or ring. An idle group uses 120 KiB, a ring 40 KiB. */
    private static final long GROUP_BYTES = 192 << 10;

    /** The heap that one lease or registered client takes: two map entries and their records. */
    private static final long LEASE_BYTES = 170;

    /** Leases and exactly-once client sessions may together take 1/11 of the heap. */
    private static final int LEASE_HEAP_DIVISOR = 11;

    /** Snapshot chunks may take a tenth of the direct memory. */
    private static final int CHUNKS_DIVISOR = 10;

    /** The direct memory limit that the launcher sets. */
    private static final long FULL_DIRECT_BYTES = 256 * MIB;

    /** The budget of a node that may use all memory of its process. */
    public static MemoryBudget ofProcess() {
        return new MemoryBudget(Runtime.getRuntime().maxMemory(), CallMemory.directBytesMax());
    }

    /** An embedded node's budget: the JVM's memory limits, but at most kvd's default limits. */
    public static MemoryBudget ofEmbeddedNode() {
        MemoryBudget all = ofProcess();
        return new MemoryBudget(
                Math.min(all.heapLimit, FULL_HEAP_BYTES),
                Math.min(all.directLimit, FULL_DIRECT_BYTES));
    }

    /** Creates the memory limits for clients' requests and responses. */
    public CallMemory newCallMemory() {
        return CallMemory.within(heapLimit, directLimit);
    }

    int latestCacheBytes() {
        return (int) scaled(LatestCache.BYTES_DEFAULT);
    }

    /**
     * The memory budget for the unapplied log entries of all groups on this node. With the default
     * heap it is larger than the per-group limit, so one group with a stalled store cannot use it
     * up.
     */
    long unappliedBytes() {
        return scaled(72 * MIB);
    }

    long cachedEntryBytes() {
        return scaled(16 * MIB);
    }

    /**
     * The budget for log entries in flight to each member. It takes no extra heap, because these
     * entries are already counted as unapplied or cached.
     */
    long inflightBytes() {
        return 8 * MIB;
    }

    long recentChangeBytes() {
        return scaled(WatchLimits.defaults().recentBytes());
    }

    long ringEditBytes() {
        return scaled(16 * MIB);
    }

    long ringRequestBytes() {
        return scaled(24 * MIB);
    }

    long ringMessageBytes() {
        return scaled(16 * MIB);
    }

    /** The limit on leases and registered clients, over all groups. */
    long leasesMax() {
        return heapLimit / LEASE_HEAP_DIVISOR / LEASE_BYTES;
    }

    private long scaled(long fullBytes) {
        long usable = Math.clamp(heapLimit, RUNTIME_BYTES + MIB, FULL_HEAP_BYTES) - RUNTIME_BYTES;
        return fullBytes * usable / (FULL_HEAP_BYTES - RUNTIME_BYTES);
    }

    /** The heap used if all budgets are exhausted. {@code groups} includes group 1. */
    long heapBytes(int groups, int rings) {
        long caches =
                latestCacheBytes() * 17L / 16 // with its index
                        + cachedEntryBytes()
                        + recentChangeBytes()
                        + NodeApi.WIRE_EVENT_BYTES_MAX;
        long ofGroups = unappliedBytes() + leasesMax() * LEASE_BYTES;
        long ofRings = ringEditBytes() + ringRequestBytes() + ringMessageBytes();
        return RUNTIME_BYTES
                + (groups + rings) * GROUP_BYTES
                + CallMemory.requestBytesMax(heapLimit)
                + caches
                + BudgetShare.heldMax(ofGroups, groups)
                + BudgetShare.heldMax(ofRings, rings);
    }

    /**
     * How many consensus groups and quorum keyspaces fit into the heap, in any mix. At least 1, for
     * group 1.
     */
    int storesInHeap() {
        int stores = 1;
        while (stores <= Directory.LOCATIONS_MAX && fitHeap(stores + 1)) stores++;
        return stores;
    }

    private boolean fitHeap(int stores) {
        return IntStream.range(0, stores)
                .allMatch(rings -> heapBytes(stores - rings, rings) <= heapLimit);
    }

    /** How many stores fit into direct memory, if each needs one snapshot chunk. */
    int storesInDirectMemory() {
        long chunks = directLimit / CHUNKS_DIVISOR / SnapshotLimits.defaults().chunkBytes();
        return Math.clamp(chunks, 1, Integer.MAX_VALUE);
    }
}
