package io.quorate.adapter.grpc;

import io.netty.channel.EventLoop;
import io.quorate.adapter.grpc.call.CallListener;
import io.quorate.adapter.grpc.memory.CallMemory;
import io.quorate.adapter.grpc.peer.GrpcPeers;

import java.util.concurrent.Executor;

/**
 * What the services of all groups share.
 *
 * @param pool reads ranges; must not be the loop
 * @param snapshotBytesPerSecond the rate for the clients that save snapshots of a group
 * @param calls learns which calls clients make
 */
public record Serving(
        EventLoop loop,
        GrpcPeers links,
        Holdings holdings,
        CallMemory memory,
        Executor pool,
        long snapshotBytesPerSecond,
        CallListener calls) {}
