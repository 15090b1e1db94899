package io.quorate.deploy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Three real nodes whose links to each other can be cut. Clients reach all of them throughout. */
final class SplitCluster implements AutoCloseable {

    private final LocalCluster cluster;
    private final Map<String, Relay> relays = new TreeMap<>();
    private final StringJoiner members = new StringJoiner(",");

    /** Nothing runs yet. */
    SplitCluster(String test) {
        cluster = LocalCluster.of(test, 3);
        for (KvdProcess node : cluster.nodes()) {
            relays.put(node.id(), Relay.to(node.peerAddress()));
            members.add(node.id() + "=" + relays.get(node.id()).address());
        }
    }

    LocalCluster cluster() {
        return cluster;
    }

    /** Starts all nodes, and waits until each is ready. */
    void start() {
        for (KvdProcess node : cluster.nodes()) {
            node.start(members.toString(), "--advertise-peer", relays.get(node.id()).address());
        }
        cluster.nodes().forEach(KvdProcess::awaitReady);
    }

    /** Cuts the links between one node and others, and heals all other links. */
    void cut(String node, List<String> others) {
        List<String> hellos =
                others.stream()
                        .flatMap(other -> Stream.of(hello(node, other), hello(other, node)))
                        .toList();
        for (Relay relay : relays.values()) {
            relay.bar(opening -> hellos.stream().anyMatch(opening::contains));
        }
    }

    void heal() {
        relays.values().forEach(relay -> relay.bar(_ -> false));
    }

    private static String hello(String from, String to) {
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
            relays.values().forEach(Relay::close);
        }
    }
}
