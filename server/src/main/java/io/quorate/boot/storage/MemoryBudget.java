package io.quorate.boot.storage;

import io.quorate.adapter.grpc.GrpcServers;
import io.quorate.adapter.grpc.memory.CallMemory;
import io.quorate.adapter.grpc.peer.GrpcPeers;
import io.quorate.core.BudgetShare;
import io.quorate.core.directory.Directory;
import io.quorate.core.state.row.LatestCache;
import io.quorate.replica.snapshot.SnapshotLimits;
import io.quorate.replica.watch.WatchLimits;

import java.util.stream.IntStream;

/**
 * Divides the memory of a node. Everything that grows with a group or a ring is a share of one of
 * these budgets, and is included in one of the sums here.
 *
 * @param heapLimit in bytes
 * @param directLimit of the memory outside the heap, in bytes
 */
public record MemoryBudget(long heapLimit, long directLimit) {

    private static final long MIB = 1 << 20;

    /**
     * What the launcher's 384 MiB leave to use, rounded down. With less, the budgets of fixed size
     * shrink in proportion.
     */
    private static final long FULL_HEAP_BYTES = 368 * MIB;

    /** A node without groups takes 12 MiB beside its cache. */
    private static final long RUNTIME_BYTES = 16 * MIB;

    /** A quiet group takes 120 KiB, and a ring 40 KiB. */
    private static final long GROUP_BYTES = 192 << 10;

    /** The heap of one lease or registered client: two entries of maps, and their records. */
    private static final long LEASE_BYTES = 170;

    /** Leases and registered clients may take this part of the heap. */
    private static final int LEASE_HEAP_DIVISOR = 11;

    /** The chunks of the stores' snapshots may take this part of the memory outside the heap. */
    private static final int CHUNKS_DIVISOR = 10;

    /** What the launcher allows outside the heap. */
    private static final long FULL_DIRECT_BYTES = 256 * MIB;

    /** For a node that has its process to itself. */
    public static MemoryBudget ofProcess() {
        return new MemoryBudget(Runtime.getRuntime().maxMemory(), CallMemory.directBytesMax());
    }

    /** For a node in another program's process: no more than the launcher gives {@code kvd}. */
    public static MemoryBudget ofEmbeddedNode() {
        MemoryBudget all = ofProcess();
        return new MemoryBudget(
                Math.min(all.heapLimit, FULL_HEAP_BYTES),
                Math.min(all.directLimit, FULL_DIRECT_BYTES));
    }

    /** New budgets for the calls of clients. */
    public CallMemory newCallMemory() {
        return CallMemory.within(heapLimit, directLimit);
    }

    int latestCacheBytes() {
        return (int) scaled(LatestCache.BYTES_DEFAULT);
    }

    /**
     * At full size more than one engine holds, so that a group with a stalled store leaves some.
     */
    long unappliedBytes() {
        return scaled(72 * MIB);
    }

    long cachedEntryBytes() {
        return scaled(16 * MIB);
    }

    /** For each member. These entries are among the two kinds above. */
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

    /** The leases and registered clients of all groups together. */
    long leasesMax() {
        return heapLimit / LEASE_HEAP_DIVISOR / LEASE_BYTES;
    }

    private long scaled(long fullBytes) {
        long usable = Math.clamp(heapLimit, RUNTIME_BYTES + MIB, FULL_HEAP_BYTES) - RUNTIME_BYTES;
        return fullBytes * usable / (FULL_HEAP_BYTES - RUNTIME_BYTES);
    }

    /**
     * The heap that is in use when all budgets are used up at once.
     *
     * @param groups consensus groups, with group 1
     */
    long heapBytes(int groups, int rings) {
        long caches =
                latestCacheBytes() * 17L / 16 // with its index
                        + cachedEntryBytes()
                        + recentChangeBytes()
                        + GrpcServers.WIRE_EVENT_BYTES_MAX;
        long ofGroups = unappliedBytes() + leasesMax() * LEASE_BYTES;
        long ofRings = ringEditBytes() + ringRequestBytes() + ringMessageBytes();
        return RUNTIME_BYTES
                + (groups + rings) * GROUP_BYTES
                + CallMemory.requestBytesMax(heapLimit)
                + caches
                + BudgetShare.heldMax(ofGroups, groups)
                + BudgetShare.heldMax(ofRings, rings);
    }

    /** The same for the memory outside the heap. */
    long directBytes(int members, int stores) {
        long responses = CallMemory.bufferBytesMax(directLimit) * 3 / 2; // with early requests
        long links = (members - 1) * GrpcPeers.LINK_BYTES_MAX;
        long journal = 2L * NodeStorage.BATCH_BYTES_MAX;
        return responses + links + journal + (long) stores * SnapshotLimits.defaults().chunkBytes();
    }

    /** So many groups and rings fit the heap in any mix. Group 1 always counts. */
    int storesInHeap() {
        int stores = 1;
        while (stores <= Directory.LOCATIONS_MAX && fitHeap(stores + 1)) stores++;
        return stores;
    }

    private boolean fitHeap(int stores) {
        return IntStream.range(0, stores)
                .allMatch(rings -> heapBytes(stores - rings, rings) <= heapLimit);
    }

    /** The same for the memory outside the heap. */
    int storesInDirectMemory() {
        long chunks = directLimit / CHUNKS_DIVISOR / SnapshotLimits.defaults().chunkBytes();
        return Math.clamp(chunks, 1, Integer.MAX_VALUE);
    }
}
