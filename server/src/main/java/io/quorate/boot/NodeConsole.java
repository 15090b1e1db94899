package io.quorate.boot;

import io.netty.channel.EventLoopGroup;
import io.quorate.adapter.loop.LoopValue;
import io.quorate.adapter.metrics.NodeStats;
import io.quorate.api.console.InternalClient;
import io.quorate.auth.AccessControl;
import io.quorate.auth.PageAuthorizer;
import io.quorate.boot.console.ClusterConsole;
import io.quorate.boot.console.ConsoleAuthority;
import io.quorate.replica.standby.StandbyDriver;

import java.util.function.Supplier;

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
        Supplier<NodeStats> read =
                () ->
                        replicas.nodeStats(
                                swim.status(),
                                node.reconciler().txns().stats(),
                                standby.status(),
                                node.reconciler().placement().statusIfUsed());
        var stats = new LoopValue<>(node.threads().eventLoop(), read);
        AccessControl access = node.network().access();
        var client =
                new InternalClient(
                        loops,
                        node.network().tls().toClientPorts(),
                        node.config().cluster().id(),
                        node.servers().localClient(),
                        keyspace -> replicas.roster().directory().named(keyspace));
        var pages = new ClusterConsole(node.config(), client, node.metrics(), stats, node.events());
        var authorizer = new PageAuthorizer(access, node.threads().eventLoop());
        var authority = new ConsoleAuthority(access::areUsersOn, authorizer, client);
        return new NodeConsole(loops, client, stats, pages, authority);
    }
}
