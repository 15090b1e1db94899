package io.quorate.testkit.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs one node: as a {@linkplain NodeProcess process}, or {@linkplain EmbeddedRuntime in this
 * JVM}. It may be started again after it has ended, and it does not outlive this JVM. A wait that
 * fails throws an {@link AssertionError} with the end of the log. One thread at a time starts and
 * stops it.
 */
public abstract class NodeRunner {

    private static final Duration STOP_DEADLINE = Duration.ofSeconds(60);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration METRICS_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final long BACKOFF_NANOS_MIN = Duration.ofMillis(25).toNanos();
    private static final int TAIL_LINES = 40;

    protected final String id;
    protected final Path log;
    private final String httpAddress;

    /**
     * Creates a runner without starting the node.
     *
     * @param id the node's name in messages
     * @param httpAddress the host:port at which its flags make it serve HTTP
     * @param log the file to which each start appends its output
     */
    protected NodeRunner(String id, String httpAddress, Path log) {
        this.id = id;
        this.httpAddress = httpAddress;
        this.log = log;
    }

    /** Starts the node with the inherited environment. Does not wait. */
    public final void start(List<String> command) {
        start(command, inherited -> {});
    }

    /**
     * Starts the node. Does not wait.
     *
     * @param command the flags. If the node runs as a process, the program comes before the flags.
     *     A wrapper script must {@code exec} {@code kvd}, so that signals reach the node
     * @param environment changes the variables that the node sees
     */
    public abstract void start(List<String> command, Consumer<Map<String, String>> environment);

    /** Whether the node is running or paused. */
    public abstract boolean isAlive();

    /** Kills the node as SIGKILL does. Waits for its exit only if it runs in this JVM. */
    public abstract void kill();

    /** Kills the node if it runs. Waits for its exit, even if this thread is interrupted. */
    public abstract void killAndWait();

    /** Begins a graceful shutdown, as SIGTERM does. */
    protected abstract void shutDown();

    /** Freezes the node, as SIGSTOP does. Its connections stay open. */
    public abstract void pause();

    /** Resumes the node, if it is paused. */
    public abstract void resume();

    /** Waits up to {@code nanos} for the node's exit code. Empty if the node still runs. */
    protected abstract OptionalInt exitCodeWithin(long nanos) throws InterruptedException;

    /** Stops the node gracefully, waits for its exit, and returns the exit code. */
    public final int terminate() {
        shutDown();
        return awaitEnd();
    }

    /** Waits up to a minute for the node to exit, and returns the exit code. */
    public final int awaitEnd() {
        return awaitEnd(STOP_DEADLINE.toNanos(), "has ended")
                .orElseThrow(() -> failure(id + " has not ended after " + STOP_DEADLINE));
    }

    /** Waits until the node serves linearizable reads. */
    public void awaitReady(Duration deadline) {
        await(deadline, "is ready", () -> page("/readyz").isPresent());
    }

    /** Waits for a condition, while the node runs. Checks it every 20 ms. */
    public void await(Duration deadline, String description, BooleanSupplier condition) {
        await(deadline, PAUSE, description, condition);
    }

    /**
     * Polls until a condition holds, and fails if the node exits. A slow check is followed by a
     * longer pause, up to {@code pauseMax}, so that polling does not starve the node.
     */
    public void await(
            Duration deadline, Duration pauseMax, String description, BooleanSupplier condition) {
        long end = System.nanoTime() + deadline.toNanos();
        for (long asked = System.nanoTime(); !condition.getAsBoolean(); asked = System.nanoTime()) {
            long backoff = Math.max(4 * (System.nanoTime() - asked), BACKOFF_NANOS_MIN);
            OptionalInt code = awaitEnd(Math.min(backoff, pauseMax.toNanos()), description);
            if (code.isPresent()) throw failure(id + " ended with " + code.getAsInt());
            if (System.nanoTime() - end > 0) {
                throw failure("not within " + deadline + ": " + id + " " + description);
            }
        }
    }

    private OptionalInt awaitEnd(long nanos, String awaited) {
        try {
            return exitCodeWithin(nanos);
        } catch (InterruptedException stopped) {
            throw new AssertionError("interrupted while waiting: " + id + " " + awaited, stopped);
        }
    }

    private AssertionError failure(String message) {
        List<String> lines = log().lines().toList();
        List<String> tail = lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size());
        return new AssertionError(message + "\n" + String.join("\n", tail));
    }

    /** The node's whole log file; empty before the first start. */
    public String log() {
        try {
            return Files.exists(log) ? Files.readString(log) : "";
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** The body at an HTTP path, if the node responds within two seconds with the status 200. */
    public Optional<String> page(String path) {
        return page(httpAddress, path);
    }

    /** As {@link #page(String)}, for the node that serves HTTP at a host:port. */
    public static Optional<String> page(String httpAddress, String path) {
        try {
            return get(httpAddress + path, PROBE_TIMEOUT);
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
            return sum(name, get(httpAddress + "/metrics", METRICS_TIMEOUT).orElse(""));
        } catch (IOException noResponse) {
            throw new UncheckedIOException(noResponse);
        }
    }

    /** Sums a metric over all its labels in a Prometheus text page. Empty if the page lacks it. */
    public static OptionalDouble sum(String name, String metrics) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .reduce(Double::sum);
    }

    private static Optional<String> get(String location, Duration timeout) throws IOException {
        URI page = URI.create("http://" + location);
        var connection = (HttpURLConnection) page.toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout((int) timeout.toMillis());
        connection.setReadTimeout((int) timeout.toMillis());
        // Disable keep-alive: an idle connection would hold one of the node's file descriptors.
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
