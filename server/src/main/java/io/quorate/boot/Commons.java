package io.quorate.boot;

import io.netty.channel.EventLoop;
import io.quorate.adapter.file.JournalThread;
import io.quorate.adapter.grpc.GrpcServers;
import io.quorate.adapter.grpc.peer.GrpcPeers;
import io.quorate.adapter.loop.NodeLoop;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.replica.Durability;
import io.quorate.replica.node.Steward;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The parts of a node that all its groups share.
 *
 * @param pool for long reads
 * @param fatal learns of failures that no node survives
 */
record Commons(
        KvdConfig config,
        Budgets budgets,
        EventLoop eventLoop,
        NodeLoop loop,
        Steward steward,
        JournalThread journal,
        Durability durability,
        DiskFigures figures,
        GrpcPeers peers,
        GrpcServers servers,
        Entrance entrance,
        Executor pool,
        NodeMetrics metrics,
        Happenings happenings,
        Consumer<Throwable> fatal) {}
