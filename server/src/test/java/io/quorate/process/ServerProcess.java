package io.quorate.process;

import io.quorate.testkit.process.FreePorts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** A cluster of one member in a process of its own, from the classes of this test run. */
final class ServerProcess implements AutoCloseable {

    private static final Path LAUNCHER =
            Path.of("").toAbsolutePath().getParent().resolve("deploy/bin/kvd");

    /** The options that bound what the JVM takes, and say what happens beyond. */
    private static final Pattern OPTIONS =
            Pattern.compile("-X(mx\\d|X:\\+Use|X:Max|X:\\+Exit)\\S+");

    private static final Duration TIMEOUT = Duration.ofSeconds(120);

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
    private Process process;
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
        log = directory.resolve("log");
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(launcherOptions());
        command.addAll(
                List.of(
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.add("io.quorate.boot.Main");
        command.addAll(List.of("--id", "n1", "--data-dir", directory.resolve("data").toString()));
        command.addAll(List.of("--initial-cluster", "n1=127.0.0.1:" + peerPort));
        command.addAll(List.of("--client-listen", clientAddress()));
        command.addAll(List.of("--http-listen", "127.0.0.1:" + httpPort));
        command.addAll(List.of("--election-timeout", "2s"));
        command.addAll(List.of(flags));
        start(descriptors);
    }

    /** Kills it, and starts it again with another limit. */
    void restart(int descriptors) {
        process.destroyForcibly().onExit().join();
        start(descriptors);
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
            process =
                    new ProcessBuilder(limited)
                            .redirectErrorStream(true)
                            .redirectOutput(log.toFile())
                            .start();
        } catch (IOException cannotStart) {
            throw new UncheckedIOException(cannotStart);
        }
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
        try {
            return Files.readString(log);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** A metric without labels. */
    double metric(String name) {
        try (var client = HttpClient.newHttpClient()) {
            var request =
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + "/metrics"));
            String page = client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
            return page.lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                    .findFirst()
                    .orElse(Double.NaN);
        } catch (IOException unanswered) {
            throw new UncheckedIOException(unanswered);
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }

    /** Waits for something to hold, as long as the process lives. */
    void await(String what, BooleanSupplier holds) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!holds.getAsBoolean()) {
            if (System.nanoTime() > deadline)
                throw new AssertionError("not " + what + ": " + log());
            try {
                if (process.waitFor(20, TimeUnit.MILLISECONDS)) {
                    throw new AssertionError("it ended with " + process.exitValue() + ": " + log());
                }
            } catch (InterruptedException interrupted) {
                throw new AssertionError(interrupted);
            }
        }
    }

    /** Close its clients first: this checks that it holds nothing for them any more. */
    @Override
    public void close() {
        try {
            for (String gauge : CLIENT_RESOURCE_GAUGES) {
                await("without " + gauge, () -> metric("quorate_server_" + gauge) == 0);
            }
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }
}
