package io.quorate.testkit;

import static java.util.stream.Collectors.joining;

import io.quorate.testkit.process.NodeRunner;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A member on free ports of loopback: a {@code kvd} process, or a node in this JVM. */
final class LocalNode extends Node {

    interface RunnerFactory {
        NodeRunner create(String id, String httpAddress, Path log);
    }

    private final String peerAddress = freeAddress();
    private final TemporaryDirectory directory = new TemporaryDirectory();
    private final NodeRunner runner;
    private final List<String> command = new ArrayList<>();

    private LocalNode(String id, RunnerFactory runners) {
        super(id);
        runner = runners.create(id, httpAddress(), directory.path().resolve("log"));
    }

    /**
     * Creates the members of a new cluster, without starting them.
     *
     * @param firstWords the start of every member's command line, before the member's own flags
     */
    static List<Node> cluster(
            List<String> ids,
            RunnerFactory runners,
            List<String> firstWords,
            Optional<Certificates> tls) {
        List<LocalNode> nodes = ids.stream().map(id -> new LocalNode(id, runners)).toList();
        String cluster =
                nodes.stream().map(n -> n.id() + "=" + n.peerAddress).collect(joining(","));
        for (LocalNode node : nodes) {
            node.command.addAll(firstWords);
            node.command.addAll(node.flags(cluster, tls));
        }
        return List.copyOf(nodes);
    }

    private List<String> flags(String cluster, Optional<Certificates> tls) {
        return kvdFlags(
                cluster,
                tls.map(its -> its.flags(its.of(id()).toString())).orElse(List.of()),
                "--data-dir=" + directory.path().resolve("data"),
                "--client-listen=" + clientAddress(),
                "--peer-listen=" + peerAddress,
                "--http-listen=" + httpAddress());
    }

    @Override
    void start() {
        runner.start(command);
    }

    @Override
    void kill() {
        runner.killAndWait();
    }

    @Override
    void stop() {
        runner.terminate();
    }

    @Override
    void pause() {
        runner.pause();
    }

    @Override
    void resume() {
        runner.resume();
    }

    @Override
    boolean isAlive() {
        return runner.isAlive();
    }

    @Override
    String log() {
        return runner.log();
    }

    @Override
    void remove() {
        kill();
        directory.close();
    }
}
