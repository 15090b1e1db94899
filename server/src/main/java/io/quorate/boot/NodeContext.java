package io.quorate.boot;

import io.netty.channel.EventLoop;
import io.quorate.adapter.file.JournalThread;
import io.quorate.adapter.grpc.GrpcServers;
import io.quorate.adapter.grpc.peer.GrpcPeers;
import io.quorate.adapter.loop.NodeLoop;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.console.RecentEvents;
import io.quorate.boot.storage.ResourceBudgets;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.node.GroupReconciler;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The parts of a node that all its groups share.
 *
 * @param pool for long reads
 * @param fatal learns of failures that no node survives
 */
record NodeContext(
        KvdConfig config,
        ResourceBudgets budgets,
        EventLoop eventLoop,
        NodeLoop loop,
        GroupReconciler reconciler,
        JournalThread journal,
        JournalPort journalPort,
        DiskStatsTracker diskStats,
        GrpcPeers peers,
        GrpcServers servers,
        ServingGate gate,
        Executor pool,
        NodeMetrics metrics,
        RecentEvents events,
        Consumer<Throwable> fatal) {}
