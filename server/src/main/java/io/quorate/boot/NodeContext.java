package io.quorate.boot;

import io.quorate.adapter.loop.NodeLoop;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.api.grpc.GrpcServers;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.console.RecentEvents;
import io.quorate.boot.storage.ResourceBudgets;
import io.quorate.peer.GrpcPeers;
import io.quorate.replica.node.GroupReconciler;

import java.util.function.Consumer;

/**
 * The parts of a node that all its groups share. {@code fatal} receives unrecoverable failures. Any
 * thread may call {@code restartForRepair}, once a replica has a state that it can only start on:
 * logs and votes are read from the journal only at a start.
 */
record NodeContext(
        KvdConfig config,
        ResourceBudgets budgets,
        NodeThreads threads,
        NodeNetwork network,
        NodeMetrics metrics,
        RecentEvents events,
        Consumer<Throwable> fatal,
        Runnable restartForRepair) {

    NodeLoop loop() {
        return threads.loop();
    }

    GrpcPeers peers() {
        return network.peers();
    }

    GrpcServers servers() {
        return network.servers();
    }

    GroupReconciler reconciler() {
        return network.reconciler();
    }
}
