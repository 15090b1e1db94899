package io.quorate.api.admin;

import io.netty.channel.EventLoop;
import io.quorate.auth.AccessControl;
import io.quorate.call.CallListener;
import io.quorate.call.GrpcErrors;
import io.quorate.call.memory.CallMemory;
import io.quorate.peer.GrpcPeers;
import io.quorate.replica.api.Failure;
import io.quorate.replica.snapshot.ByteRateLimiter;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The dependencies that the gRPC services of all groups on this node share.
 *
 * @param pool runs range reads; must not be the event loop
 * @param backups the rate limit shared by all clients that save snapshots
 * @param calls is notified of the calls that clients make
 * @param pausedNanos the length of the event loop's recent pause, such as for garbage collection. A
 *     request that the node reads now may already have waited that long in its socket
 * @param diskBytes the size of the data directory's file system when the node started
 */
public record ServiceContext(
        EventLoop loop,
        GrpcPeers links,
        LocalGroups localGroups,
        CallMemory memory,
        Executor pool,
        ByteRateLimiter backups,
        CallListener calls,
        LongSupplier pausedNanos,
        AccessControl access,
        long diskBytes) {

    /**
     * The failure with which to refuse all calls if this node has lost its disk; otherwise empty.
     */
    public Optional<Failure> lostDisk() {
        return localGroups.scheduler().refusal().filter(Failure.DiskLost.class::isInstance);
    }

    /** Creates the service that serves backups of one group or quorum keyspace. */
    public MaintenanceService maintenance(
            MaintenanceService.HeaderSource headers,
            GrpcErrors failures,
            SnapshotSource source,
            Runnable requireServing) {
        return new MaintenanceService(
                loop,
                headers,
                failures,
                source,
                requireServing,
                backups.another(),
                System::nanoTime);
    }
}
