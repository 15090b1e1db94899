package io.quorate.process;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.testkit.process.FreePorts;
import io.quorate.testkit.process.NodeProcess;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** A cluster of one member in a process of its own, from the classes of this test run. */
final class ServerProcess implements AutoCloseable {

    private static final Path LAUNCHER =
            Path.of("").toAbsolutePath().getParent().resolve("deploy/bin/kvd");

    /** The options that bound what the JVM takes, and say what happens beyond. */
    private static final Pattern OPTIONS =
            Pattern.compile("-X(mx\\d|X:\\+Use|X:Max|X:\\+Exit)\\S+");

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final List<String> CLIENT_RESOURCE_GAUGES =
            List.of(
                    "calls",
                    "request_bytes",
                    "answer_bytes",
                    "views",
                    "watches",
                    "watches_behind",
                    "reads_pending",
                    "session_reads_waiting");

    private final List<String> command = new ArrayList<>();
    private final NodeProcess process;
    private final Path log;
    private final int clientPort = FreePorts.take();
    private final int peerPort = FreePorts.take();
    private final int httpPort = FreePorts.take();

    /**
     * Starts it and waits until it leads.
     *
     * @param directory of its own, and empty
     * @param descriptors how many files it may open
     * @param flags more of kvd's
     */
    ServerProcess(Path directory, int descriptors, String... flags) {
        this("n1", directory, flags);
        command.addAll(List.of("--initial-cluster", "n1=127.0.0.1:" + peerPort));
        start(descriptors);
    }

    /** Starts n2, which waits to be added to this member's cluster. */
    ServerProcess joining(Path directory, String... flags) {
        var second = new ServerProcess("n2", directory, flags);
        second.command.addAll(List.of("--join", clientAddress()));
        second.command.addAll(List.of("--peer-listen", "127.0.0.1:" + second.peerPort));
        second.process.start(second.command);
        return second;
    }

    private ServerProcess(String id, Path directory, String... flags) {
        log = directory.resolve("log");
        process = new NodeProcess(id, "127.0.0.1:" + httpPort, log);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(launcherOptions());
        command.addAll(
                List.of(
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.add("io.quorate.boot.Main");
        command.addAll(List.of("--id", id, "--data-dir", directory.resolve("data").toString()));
        command.addAll(List.of("--client-listen", clientAddress()));
        command.addAll(List.of("--http-listen", "127.0.0.1:" + httpPort));
        command.addAll(List.of(flags));
        if (!command.contains("--election-timeout"))
            command.addAll(List.of("--election-timeout", "2s"));
    }

    /** Kills it, and starts it again with another limit. */
    void restart(int descriptors) {
        process.killAndWait();
        start(descriptors);
    }

    /** Kills it, and starts it again with another limit on its heap. */
    void restart(int descriptors, int heapMib) {
        command.replaceAll(word -> word.startsWith("-Xmx") ? "-Xmx" + heapMib + "m" : word);
        restart(descriptors);
    }

    private void start(int descriptors) {
        List<String> limited =
                new ArrayList<>(
                        List.of(
                                "sh",
                                "-c",
                                "ulimit -n " + descriptors + " && exec \"$@\"",
                                "server"));
        limited.addAll(command);
        try {
            // What an earlier start has logged must not satisfy a wait.
            Files.deleteIfExists(log);
        } catch (IOException cannotDelete) {
            throw new UncheckedIOException(cannotDelete);
        }
        process.start(limited);
        await("leads", () -> log().contains("leader=n1"));
    }

    private static List<String> launcherOptions() {
        try {
            return OPTIONS.matcher(Files.readString(LAUNCHER))
                    .results()
                    .map(option -> option.group())
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    String clientAddress() {
        return "127.0.0.1:" + clientPort;
    }

    int clientPort() {
        return clientPort;
    }

    int peerPort() {
        return peerPort;
    }

    int httpPort() {
        return httpPort;
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    String log() {
        return process.log();
    }

    /** The sum of a metric over all labels; NaN if there is none. */
    double metric(String name) {
        return process.metric(name).orElse(Double.NaN);
    }

    /** Waits for something to hold, as long as the process lives. */
    void await(String what, BooleanSupplier holds) {
        process.await(TIMEOUT, what, holds);
    }

    /** Close its clients first: this checks that it holds nothing for them any more. */
    @Override
    public void close() {
        try {
            for (String gauge : CLIENT_RESOURCE_GAUGES) {
                await("without " + gauge, () -> metric("quorate_server_" + gauge) == 0);
            }
            assertFalse(log().contains("LEAK:"), this::log); // Netty's report of a lost buffer
        } finally {
            process.killAndWait();
        }
    }
}
