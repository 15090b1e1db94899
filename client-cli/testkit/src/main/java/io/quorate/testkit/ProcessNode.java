package io.quorate.testkit;

import static java.util.stream.Collectors.joining;

import io.quorate.testkit.process.Orphans;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A {@code kvd} process of a distribution, on free ports of loopback. */
final class ProcessNode extends Node {

    private final String peerAddress = freeAddress();
    private final TemporaryDirectory directory = new TemporaryDirectory();
    private final Path log = directory.path().resolve("log");
    private List<String> command = List.of();
    private Optional<Process> process = Optional.empty();

    private ProcessNode(String id) {
        super(id);
    }

    /** The members of a new cluster. Nothing runs yet. */
    static List<Node> cluster(int size, Path distribution) {
        List<ProcessNode> nodes =
                IntStream.rangeClosed(1, size).mapToObj(i -> new ProcessNode("n" + i)).toList();
        String cluster =
                nodes.stream().map(n -> n.id() + "=" + n.peerAddress).collect(joining(","));
        nodes.forEach(node -> node.command = node.command(distribution, cluster));
        return List.copyOf(nodes);
    }

    private List<String> command(Path distribution, String cluster) {
        List<String> flags =
                Settings.of(
                        id(),
                        cluster,
                        "--data-dir=" + directory.path().resolve("data"),
                        "--client-listen=" + clientAddress(),
                        "--peer-listen=" + peerAddress,
                        "--http-listen=" + httpAddress());
        String kvd = distribution.resolve("bin/kvd").toString();
        return Stream.concat(Stream.of(kvd), flags.stream()).toList();
    }

    @Override
    void start() {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        Process started = started(builder.redirectOutput(Redirect.appendTo(log.toFile())));
        process = Optional.of(started);
        Orphans.watch(started);
    }

    private static Process started(ProcessBuilder builder) {
        try {
            return builder.start();
        } catch (IOException cannotStart) {
            throw new UncheckedIOException(cannotStart);
        }
    }

    @Override
    void kill() {
        process.ifPresent(running -> running.destroyForcibly().onExit().join());
    }

    @Override
    void signal(String name) {
        String kill = "kill -" + name + " " + process.orElseThrow().pid();
        started(new ProcessBuilder("sh", "-c", kill)).onExit().join();
    }

    @Override
    boolean isAlive() {
        return process.filter(Process::isAlive).isPresent();
    }

    @Override
    String log() {
        try {
            return Files.exists(log) ? Files.readString(log) : "";
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public void close() {
        kill();
        directory.close();
    }
}
