package io.quorate.boot;

import io.netty.channel.EventLoopGroup;
import io.quorate.adapter.grpc.client.InternalClient;
import io.quorate.adapter.loop.LoopValue;
import io.quorate.adapter.metrics.NodeStats;
import io.quorate.boot.console.ClusterConsole;
import io.quorate.wire.Address;

/** The last stage of a node: the web console, with the client and the statistics that it reads. */
record NodeConsole(
        EventLoopGroup loops,
        InternalClient client,
        LoopValue<NodeStats> stats,
        ClusterConsole pages) {

    static NodeConsole create(NodeContext node, NodeGroups groups) {
        ReplicaRegistry replicas = node.threads().replicas();
        EventLoopGroup loops = EventLoops.one("console");
        var stats =
                new LoopValue<>(
                        node.threads().eventLoop(),
                        () -> replicas.nodeStats(groups.swim().status()));
        var client =
                new InternalClient(
                        loops,
                        node.network().tls().toClientPorts(),
                        node.config().cluster().id(),
                        () -> ownAddress(node),
                        keyspace -> replicas.roster().directory().named(keyspace));
        var pages = new ClusterConsole(node.config(), client, node.metrics(), stats, node.events());
        return new NodeConsole(loops, client, stats, pages);
    }

    /** The address at which this node reaches itself, whatever address others use. */
    private static String ownAddress(NodeContext node) {
        Address listen = node.config().addresses().clientListen();
        String host = listen.isWildcard() ? "localhost" : listen.host();
        return new Address(host, node.servers().clientPort()).toString();
    }
}
