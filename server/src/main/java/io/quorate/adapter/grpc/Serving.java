package io.quorate.adapter.grpc;

import io.netty.channel.EventLoop;
import io.quorate.adapter.grpc.call.CallListener;
import io.quorate.adapter.grpc.memory.CallMemory;
import io.quorate.adapter.grpc.peer.GrpcPeers;
import io.quorate.replica.Failure;
import io.quorate.replica.snapshot.ByteRate;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What the services of all groups share.
 *
 * @param pool reads ranges; must not be the loop
 * @param backups the rate for all clients that save snapshots
 * @param calls is notified of the calls that clients make
 * @param pausedNanos how long the input that the loop reads now may have waited, because the loop was paused
 * @param refusal why this node refuses every request, if it does
 */
public record Serving(
        EventLoop loop,
        GrpcPeers links,
        Holdings holdings,
        CallMemory memory,
        Executor pool,
        ByteRate backups,
        CallListener calls,
        LongSupplier pausedNanos,
        Supplier<Optional<Failure>> refusal) {}
