package io.quorate.deploy.harness;

import io.quorate.testkit.process.NodeProcess;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/** Reads the probes and metrics of a node over HTTP. Thread-safe. */
public final class NodeHttpClient implements AutoCloseable {

    /** Short, because a request to a paused node takes all of this time. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** For a node that has to respond, however busy the machine is. */
    static final Duration LONG_TIMEOUT = Duration.ofSeconds(60);

    private static final Pattern LEADS =
            Pattern.compile("^quorate_server_is_leader(\\{.*})? 1(\\.0)?$", Pattern.MULTILINE);

    /** Long enough for a node to find out that the machine of a client has vanished. */
    private static final Duration IDLE_DEADLINE = Duration.ofMinutes(2);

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

    private static final long POLL_NANOS = 100_000_000;

    private final String address;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** A client of the node at host:port. */
    public NodeHttpClient(String address) {
        this.address = address;
    }

    /** The node's HTTP address: host:port. */
    public String address() {
        return address;
    }

    /** Whether the node serves linearizable reads. */
    public boolean isReady() {
        return page("/readyz").isPresent();
    }

    /** Whether the node takes itself for the leader of group 1; false if it does not respond. */
    public boolean leads() {
        return page("/metrics").filter(metrics -> LEADS.matcher(metrics).find()).isPresent();
    }

    /** The sum of a metric over all labels; 0 if the node does not respond or has none. */
    public double metric(String name) {
        return metric(name, TIMEOUT);
    }

    double metric(String name, Duration timeout) {
        return NodeProcess.sum(name, page("/metrics", timeout).orElse("")).orElse(0);
    }

    /**
     * Waits until the node holds nothing for clients. A node that keeps a little of each call
     * refuses all calls in the end.
     */
    public void awaitIdle() {
        long end = System.nanoTime() + IDLE_DEADLINE.toNanos();
        List<String> held = new ArrayList<>(CLIENT_RESOURCE_GAUGES);
        while (true) {
            String metrics = page("/metrics").orElse("");
            held.removeIf(taken -> metrics.contains("\nquorate_server_" + taken + " 0.0\n"));
            if (held.isEmpty()) return;
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("the node at " + address + " still counts " + held);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** The body of a page, if the status is 200. */
    public Optional<String> page(String path) {
        return page(path, TIMEOUT);
    }

    Optional<String> page(String path, Duration timeout) {
        var request =
                HttpRequest.newBuilder(URI.create("http://" + address + path))
                        .timeout(timeout)
                        .build();
        try {
            var response = http.send(request, BodyHandlers.ofString());
            return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
        } catch (IOException notThere) {
            return Optional.empty();
        } catch (InterruptedException stopped) {
            throw new AssertionError("interrupted while asking " + address, stopped);
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
