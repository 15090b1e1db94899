package io.quorate.testkit;

import static java.util.stream.Collectors.joining;

import io.quorate.testkit.process.EmbeddedRuntime;
import io.quorate.testkit.process.NodeProcess;
import io.quorate.testkit.process.NodeRunner;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A member on free ports of loopback: a {@code kvd} process, or a node in this JVM. */
final class LocalNode extends Node {

    private interface RunnerFactory {
        NodeRunner create(String id, String httpAddress, Path log);
    }

    private final String peerAddress = freeAddress();
    private final TemporaryDirectory directory = new TemporaryDirectory();
    private final NodeRunner runner;
    private List<String> command = List.of();

    private LocalNode(String id, RunnerFactory runners) {
        super(id);
        runner = runners.create(id, httpAddress(), directory.path().resolve("log"));
    }

    /** The members of a new cluster, as processes of a distribution. Nothing runs yet. */
    static List<Node> cluster(List<String> ids, Path distribution, Optional<Certificates> tls) {
        tls.ifPresent(its -> its.issue(distribution, ids));
        List<String> kvd = List.of(distribution.resolve("bin/kvd").toString());
        return cluster(ids, NodeProcess::new, kvd, tls);
    }

    /**
     * The members of a new cluster, in this JVM. Nothing runs yet. They use cheap password hashing;
     * a distribution may be too old for that flag.
     */
    static List<Node> cluster(List<String> ids, EmbeddedRuntime jvm, Optional<Certificates> tls) {
        tls.ifPresent(its -> its.issue(jvm, ids));
        return cluster(ids, jvm::node, List.of("--password-rounds=1000"), tls);
    }

    private static List<Node> cluster(
            List<String> ids,
            RunnerFactory runners,
            List<String> firstWords,
            Optional<Certificates> tls) {
        List<LocalNode> nodes = ids.stream().map(id -> new LocalNode(id, runners)).toList();
        String cluster =
                nodes.stream().map(n -> n.id() + "=" + n.peerAddress).collect(joining(","));
        for (LocalNode node : nodes) {
            node.command =
                    Stream.concat(firstWords.stream(), node.flags(cluster, tls).stream()).toList();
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
