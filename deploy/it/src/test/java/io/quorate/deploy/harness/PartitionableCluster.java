package io.quorate.deploy.harness;

import io.quorate.fake.TcpProxy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Real nodes whose links to each other can be cut. Clients reach all of them throughout. */
public final class PartitionableCluster implements AutoCloseable {

    private final LocalCluster cluster;
    private final Map<String, TcpProxy> proxies = new TreeMap<>();
    private final StringJoiner members = new StringJoiner(",");

    /** Three nodes. Nothing runs yet. */
    public PartitionableCluster(String test) {
        this(test, 3);
    }

    public PartitionableCluster(String test, int size) {
        cluster = LocalCluster.of(test, size);
        for (KvdNode node : cluster.nodes()) {
            proxies.put(node.id(), TcpProxy.to(node.peerAddress()));
            members.add(node.id() + "=" + proxies.get(node.id()).address());
        }
    }

    public LocalCluster cluster() {
        return cluster;
    }

    /** Starts all nodes, and waits until each is ready. */
    public void start() {
        cluster.nodes().forEach(this::start);
        cluster.nodes().forEach(KvdNode::awaitReady);
    }

    /** Starts one node, with flags that are for this start alone; does not wait for it. */
    public void start(KvdNode node, String... extraFlags) {
        Stream<String> behindProxy =
                Stream.of("--advertise-peer", proxies.get(node.id()).address());
        node.start(
                members.toString(),
                Stream.concat(behindProxy, Stream.of(extraFlags)).toArray(String[]::new));
    }

    /** Cuts the links between one node and others, and heals all other links. */
    public void partition(String node, List<String> others) {
        List<String> hellos =
                others.stream()
                        .flatMap(other -> Stream.of(hello(node, other), hello(other, node)))
                        .toList();
        for (TcpProxy proxy : proxies.values()) {
            proxy.block(opening -> hellos.stream().anyMatch(opening::contains));
        }
    }

    public void heal() {
        proxies.values().forEach(proxy -> proxy.block(_ -> false));
    }

    /** What the connection from one node to another begins with. */
    public static String hello(String from, String to) {
        return io.quorate.peer.v1.Hello.newBuilder()
                .setFrom(from)
                .setTo(to)
                .build()
                .toByteString()
                .toString(StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() {
        try {
            cluster.close();
        } finally {
            proxies.values().forEach(TcpProxy::close);
        }
    }
}
