package io.quorate.testkit;

import static java.util.stream.Collectors.joining;

import io.quorate.testkit.process.NodeProcess;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A {@code kvd} process of a distribution, on free ports of loopback. */
final class ProcessNode extends Node {

    private final String peerAddress = freeAddress();
    private final TemporaryDirectory directory = new TemporaryDirectory();
    private final NodeProcess process =
            new NodeProcess(id(), httpAddress(), directory.path().resolve("log"));
    private List<String> command = List.of();

    private ProcessNode(String id) {
        super(id);
    }

    /** The members of a new cluster. Nothing runs yet. */
    static List<Node> cluster(int size, Path distribution, Optional<Certificates> tls) {
        List<String> ids = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
        tls.ifPresent(its -> its.issue(distribution, ids));
        List<ProcessNode> nodes = ids.stream().map(ProcessNode::new).toList();
        String cluster =
                nodes.stream().map(n -> n.id() + "=" + n.peerAddress).collect(joining(","));
        nodes.forEach(node -> node.command = node.command(distribution, cluster, tls));
        return List.copyOf(nodes);
    }

    private List<String> command(Path distribution, String cluster, Optional<Certificates> tls) {
        List<String> flags =
                Settings.of(
                        id(),
                        cluster,
                        tls.map(its -> its.flags(its.of(id()).toString())).orElse(List.of()),
                        "--data-dir=" + directory.path().resolve("data"),
                        "--client-listen=" + clientAddress(),
                        "--peer-listen=" + peerAddress,
                        "--http-listen=" + httpAddress());
        String kvd = distribution.resolve("bin/kvd").toString();
        return Stream.concat(Stream.of(kvd), flags.stream()).toList();
    }

    @Override
    void start() {
        process.start(command);
    }

    @Override
    void kill() {
        process.killAndWait();
    }

    @Override
    void signal(String name) {
        process.signal(name);
    }

    @Override
    boolean isAlive() {
        return process.isAlive();
    }

    @Override
    String log() {
        return process.log();
    }

    @Override
    public void close() {
        kill();
        directory.close();
    }
}
