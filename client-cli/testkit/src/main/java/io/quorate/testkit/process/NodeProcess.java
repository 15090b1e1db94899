package io.quorate.testkit.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The {@code kvd} process of one node. It may be started again after it has ended, and it does not
 * outlive this JVM. A wait that fails throws an {@link AssertionError} with the end of the log. One
 * thread at a time starts and stops it.
 */
public final class NodeProcess {

    private static final Duration STOP_DEADLINE = Duration.ofSeconds(60);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration METRICS_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final long BACKOFF_NANOS_MIN = Duration.ofMillis(25).toNanos();
    private static final int TAIL_LINES = 40;

    private final String id;
    private final String httpAddress;
    private final Path log;
    private Optional<Process> process = Optional.empty();

    /**
     * Nothing runs yet.
     *
     * @param id what messages call the node
     * @param httpAddress where its flags make it serve HTTP: host:port
     * @param log the file to which each start appends its output
     */
    public NodeProcess(String id, String httpAddress, Path log) {
        this.id = id;
        this.httpAddress = httpAddress;
        this.log = log;
    }

    /** Starts a command, flags included, in this JVM's environment. Does not wait. */
    public void start(List<String> command) {
        start(command, inherited -> {});
    }

    /**
     * Starts a command, flags included. Does not wait.
     *
     * @param command if it wraps {@code kvd}, it must {@code exec} it, so that signals arrive
     * @param environment changes the variables that the process inherits
     */
    public void start(List<String> command, Consumer<Map<String, String>> environment) {
        if (isAlive()) throw new IllegalStateException(id + " runs already");
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        environment.accept(builder.environment());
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

    /** The id of the process that runs, or ran last. */
    public long pid() {
        return process.orElseThrow().pid();
    }

    /** Whether it has started and not ended; true while it is paused. */
    public boolean isAlive() {
        return process.filter(Process::isAlive).isPresent();
    }

    /** Sends it a signal, named without SIG, and returns whether that succeeded. */
    public boolean signal(String name) {
        var kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid());
        return started(kill).onExit().join().exitValue() == 0;
    }

    /** SIGKILL, without waiting for the end. */
    public void kill() {
        process.orElseThrow().destroyForcibly();
    }

    /** SIGKILL, if it runs. Waits for the end, even if this thread is interrupted. */
    public void killAndWait() {
        process.ifPresent(running -> running.destroyForcibly().onExit().join());
    }

    /** SIGTERM. Waits for the orderly end, and returns the exit code. */
    public int terminate() {
        process.orElseThrow().destroy();
        return awaitEnd();
    }

    /** Waits up to a minute for the end, and returns the exit code. */
    public int awaitEnd() {
        if (!endsWithin(STOP_DEADLINE.toNanos(), "has ended")) {
            throw failure(id + " has not ended after " + STOP_DEADLINE);
        }
        return process.orElseThrow().exitValue();
    }

    /** Waits until it serves linearizable reads. */
    public void awaitReady(Duration deadline) {
        await(deadline, "is ready", () -> page("/readyz").isPresent());
    }

    /** Waits for a condition, while the process lives. Checks it every 20 ms. */
    public void await(Duration deadline, String description, BooleanSupplier condition) {
        await(deadline, PAUSE, description, condition);
    }

    /**
     * Waits for a condition, while the process lives. It pauses longer after a costly check, up to
     * {@code pauseMax}, so that the node gets on with its work.
     */
    public void await(
            Duration deadline, Duration pauseMax, String description, BooleanSupplier condition) {
        long end = System.nanoTime() + deadline.toNanos();
        for (long asked = System.nanoTime(); !condition.getAsBoolean(); asked = System.nanoTime()) {
            long backoff = Math.max(4 * (System.nanoTime() - asked), BACKOFF_NANOS_MIN);
            if (endsWithin(Math.min(backoff, pauseMax.toNanos()), description)) {
                throw failure(id + " ended with " + process.orElseThrow().exitValue());
            }
            if (System.nanoTime() - end > 0) {
                throw failure("not within " + deadline + ": " + id + " " + description);
            }
        }
    }

    private boolean endsWithin(long nanos, String awaited) {
        try {
            return process.orElseThrow().waitFor(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException stopped) {
            throw new AssertionError("interrupted while waiting: " + id + " " + awaited, stopped);
        }
    }

    private AssertionError failure(String message) {
        List<String> lines = log().lines().toList();
        List<String> tail = lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size());
        return new AssertionError(message + "\n" + String.join("\n", tail));
    }

    /** Its whole log file; empty before the first start. */
    public String log() {
        try {
            return Files.exists(log) ? Files.readString(log) : "";
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** The body of a page, if the node responds within two seconds with the status 200. */
    public Optional<String> page(String path) {
        try {
            return get(path, PROBE_TIMEOUT);
        } catch (IOException notThere) {
            return Optional.empty();
        }
    }

    /**
     * The sum of a metric over all labels, if the node has it.
     *
     * @throws UncheckedIOException if the node does not respond
     */
    public OptionalDouble metric(String name) {
        try {
            return sum(name, get("/metrics", METRICS_TIMEOUT).orElse(""));
        } catch (IOException noResponse) {
            throw new UncheckedIOException(noResponse);
        }
    }

    /** The sum of a metric over all labels, if this page of metrics has it. */
    public static OptionalDouble sum(String name, String metrics) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .reduce(Double::sum);
    }

    private Optional<String> get(String path, Duration timeout) throws IOException {
        URI page = URI.create("http://" + httpAddress + path);
        var connection = (HttpURLConnection) page.toURL().openConnection();
        connection.setConnectTimeout((int) timeout.toMillis());
        connection.setReadTimeout((int) timeout.toMillis());
        // An idle connection would hold one of the node's file descriptors.
        connection.setRequestProperty("Connection", "close");
        try {
            if (connection.getResponseCode() != 200) return Optional.empty();
            try (InputStream body = connection.getInputStream()) {
                return Optional.of(new String(body.readAllBytes(), UTF_8));
            }
        } finally {
            connection.disconnect();
        }
    }
}
