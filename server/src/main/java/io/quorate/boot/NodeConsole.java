package io.quorate.boot;

import io.netty.channel.EventLoopGroup;
import io.quorate.adapter.loop.LoopValue;
import io.quorate.adapter.metrics.NodeStats;
import io.quorate.api.console.InternalClient;
import io.quorate.auth.AccessControl;
import io.quorate.auth.PageAuthorizer;
import io.quorate.boot.console.ClusterConsole;
import io.quorate.boot.console.ConsoleAuthority;
import io.quorate.replica.node.PlacementReconciler;
import io.quorate.replica.placement.PlacementStatus;
import io.quorate.replica.standby.StandbyDriver;

import java.util.function.Function;

/** The last stage of building a node: the web console, with its internal client and statistics. */
record NodeConsole(
        EventLoopGroup loops,
        InternalClient client,
        LoopValue<NodeStats> stats,
        ClusterConsole pages,
        ConsoleAuthority authority) {

    static NodeConsole create(NodeContext node, SwimWiring swim) {
        ReplicaRegistry replicas = node.threads().replicas();
        EventLoopGroup loops = NodeThreads.newLoop("console");
        StandbyDriver standby = node.network().standby().driver();
        Function<PlacementStatus, NodeStats> read =
                placed ->
                        replicas.nodeStats(
                                node.metrics().keyspaces(),
                                swim.status(),
                                node.reconciler().txns().stats(),
                                standby.status(),
                                placed);
        PlacementReconciler placement = node.reconciler().placement();
        var stats =
                new LoopValue<>(node.threads().eventLoop(), () -> read.apply(placement.sample()));
        var shown =
                new LoopValue<>(
                        node.threads().eventLoop(), () -> read.apply(placement.statusIfUsed()));
        AccessControl access = node.network().access();
        var client =
                new InternalClient(
                        loops,
                        node.network().tls().toClientPorts(),
                        node.config().cluster().id(),
                        node.servers().localClient(),
                        keyspace -> replicas.roster().directory().named(keyspace));
        var pages =
                new ClusterConsole(
                        node.config(),
                        client,
                        node.metrics(),
                        shown,
                        () -> replicas.roster().directory(),
                        node.events());
        var authorizer = new PageAuthorizer(access, node.threads().eventLoop());
        var authority = new ConsoleAuthority(access::areUsersOn, authorizer, client);
        return new NodeConsole(loops, client, stats, pages, authority);
    }
}
