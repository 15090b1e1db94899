package io.quorate.boot.storage;

import io.quorate.adapter.grpc.GrpcServers;
import io.quorate.adapter.grpc.memory.CallMemory;
import io.quorate.adapter.grpc.peer.GrpcPeers;
import io.quorate.adapter.rocks.RocksBudget;
import io.quorate.adapter.rocks.RocksLimits;
import io.quorate.boot.config.KvdConfig;
import io.quorate.core.BudgetShare;
import io.quorate.core.PeerBudgetShares;
import io.quorate.core.dynamo.api.RingMemory;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.state.row.LatestCache;
import io.quorate.replica.NodeQuotas;
import io.quorate.replica.ReplicaLimits;
import io.quorate.replica.digest.DigestLimits;
import io.quorate.replica.node.GroupBudgets;
import io.quorate.replica.snapshot.ByteRateLimiter;
import io.quorate.replica.snapshot.SnapshotLimits;
import io.quorate.replica.watch.WatchLimits;
import io.quorate.replica.watch.WatchShares;

/**
 * The memory, file descriptors and threads that a node may use, however many groups it hosts.
 * Everything that grows with a group or a ring is a share of one of these budgets, and is included
 * in one of the sums here.
 *
 * @param limits those of each replica
 * @param shares each group takes {@link GroupBudgets#another}
 * @param backups the rate for clients that save snapshots
 */
public record ResourceBudgets(
        ReplicaLimits limits,
        RocksBudget stores,
        GroupBudgets shares,
        ByteRateLimiter backups,
        RingMemory rings,
        FileDescriptorBudget descriptors) {

    private static final long MIB = 1 << 20;

    /** More than one engine holds, so that a group with a stalled store leaves some. */
    private static final long UNAPPLIED_BYTES = 72 * MIB;

    private static final long CACHED_ENTRY_BYTES = 16 * MIB;

    /** For each member. These entries are among the two kinds above. */
    private static final long INFLIGHT_BYTES = 8 * MIB;

    private static final long RING_EDIT_BYTES = 16 * MIB;
    private static final long RING_REQUEST_BYTES = 24 * MIB;
    private static final long RING_MESSAGE_BYTES = 16 * MIB;

    /** The heap of one lease or registered client: two entries of maps, and their records. */
    private static final long LEASE_BYTES = 170;

    /** Leases and registered clients may take this part of the heap. */
    private static final int LEASE_HEAP_DIVISOR = 11;

    /** A node without groups takes 12 MiB beside its cache. */
    private static final long RUNTIME_BYTES = 16 * MIB;

    /** A quiet group takes 120 KiB, and a ring 40 KiB. */
    private static final long GROUP_BYTES = 192 << 10;

    /**
     * The threads of the JVM and of this node, of which an idle one has 27, without the stores'.
     */
    private static final int OWN_THREADS = 64;

    static ResourceBudgets of(KvdConfig config) {
        KvdConfig.Storage storage = config.storage();
        SnapshotLimits snapshots =
                SnapshotLimits.defaults().withBytesPerSecond(storage.snapshotBytesPerSecond());
        ReplicaLimits limits =
                ReplicaLimits.defaults()
                        .with(storage.journalTailBytes(), snapshots)
                        .with(DigestLimits.defaults(storage.scrubBytesPerSecond()))
                        .withRetention(storage.historyKeep());
        var shares =
                new GroupBudgets(
                        new LatestCache(LatestCache.BYTES_DEFAULT),
                        new LogMemory(
                                BudgetShare.of(UNAPPLIED_BYTES),
                                BudgetShare.of(CACHED_ENTRY_BYTES),
                                PeerBudgetShares.of(INFLIGHT_BYTES)),
                        WatchShares.of(WatchLimits.defaults()),
                        NodeQuotas.of(limits, leasesMax(Runtime.getRuntime().maxMemory())));
        return new ResourceBudgets(
                limits,
                new RocksBudget(NodeStorage.storeLimits(config)),
                shares,
                snapshots.newRate(),
                new RingMemory(
                        BudgetShare.of(RING_EDIT_BYTES),
                        BudgetShare.of(RING_REQUEST_BYTES),
                        BudgetShare.of(RING_MESSAGE_BYTES)),
                FileDescriptorBudget.ofProcess());
    }

    /** The leases and registered clients of all groups together. */
    static long leasesMax(long heapBytes) {
        return heapBytes / LEASE_HEAP_DIVISOR / LEASE_BYTES;
    }

    /**
     * The heap that is in use when all budgets are used up at once.
     *
     * @param groups consensus groups, with group 1
     */
    static long heapBytes(long heapBytesMax, int groups, int rings) {
        long caches =
                LatestCache.BYTES_DEFAULT * 17L / 16 // with its index
                        + CACHED_ENTRY_BYTES
                        + WatchLimits.defaults().recentBytes()
                        + GrpcServers.WIRE_EVENT_BYTES_MAX;
        long ofGroups = UNAPPLIED_BYTES + leasesMax(heapBytesMax) * LEASE_BYTES;
        long ofRings = RING_EDIT_BYTES + RING_REQUEST_BYTES + RING_MESSAGE_BYTES;
        return RUNTIME_BYTES
                + (groups + rings) * GROUP_BYTES
                + CallMemory.requestBytesMax(heapBytesMax)
                + caches
                + BudgetShare.heldMax(ofGroups, groups)
                + BudgetShare.heldMax(ofRings, rings);
    }

    /** The same for the memory outside the heap. */
    static long directBytes(long directBytesMax, int members, int stores) {
        long responses = CallMemory.bufferBytesMax(directBytesMax) * 3 / 2; // with early requests
        long links = (members - 1) * GrpcPeers.LINK_BYTES_MAX;
        long journal = 2L * NodeStorage.BATCH_BYTES_MAX;
        long chunks = (long) stores * SnapshotLimits.defaults().chunkBytes();
        return responses + links + journal + chunks;
    }

    /** The most threads. Each store has one while it flushes or works on a snapshot. */
    static int threads(int stores) {
        return OWN_THREADS + RocksLimits.COMPACTION_THREADS + stores;
    }
}
