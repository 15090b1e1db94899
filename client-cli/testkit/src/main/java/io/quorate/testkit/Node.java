package io.quorate.testkit;

import io.quorate.testkit.process.FreePorts;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** One member of a test cluster. Its data and its addresses survive kills and restarts. */
abstract class Node implements AutoCloseable {

    private final String id;
    private final List<Integer> ports = new ArrayList<>();
    private final String clientAddress = freeAddress();
    private final String httpAddress = freeAddress();

    Node(String id) {
        this.id = id;
    }

    /** Reserves a free loopback address until this node is closed. */
    final String freeAddress() {
        int port = FreePorts.take();
        ports.add(port);
        return "127.0.0.1:" + port;
    }

    final String id() {
        return id;
    }

    /** The host:port where clients reach the member. */
    final String clientAddress() {
        return clientAddress;
    }

    /** The host:port of the member's HTTP listener. */
    final String httpAddress() {
        return httpAddress;
    }

    /**
     * The member's flags for {@code kvd}. The long timeouts suit a machine that is busy with tests.
     *
     * @param cluster id=host:port of each member, with commas between them
     * @param tls its flags for TLS, if it has any
     * @param more the flags that depend on where the member runs
     */
    final List<String> kvdFlags(String cluster, List<String> tls, String... more) {
        var shared =
                Stream.of(
                        "--id=" + id,
                        "--initial-cluster=" + cluster,
                        "--journal-segment-size=8MiB",
                        "--election-timeout=1s",
                        "--heartbeat=100ms");
        return Stream.of(shared, tls.stream(), Stream.of(more)).flatMap(all -> all).toList();
    }

    /** Starts the member with its existing data. It must not be running. */
    abstract void start();

    /** Kills the member as SIGKILL does, if it is running, and waits for its exit. */
    abstract void kill();

    /** Stops the member gracefully, and waits for its exit. It must be running and not paused. */
    abstract void stop();

    /** Freezes the member. Its connections stay open. */
    abstract void pause();

    abstract void resume();

    /** Whether the member is running or paused. */
    abstract boolean isAlive();

    /** Everything that the member has logged, across restarts. */
    abstract String log();

    /** Kills the member, and deletes its data. */
    abstract void remove();

    @Override
    public final void close() {
        remove();
        ports.forEach(FreePorts::release);
        ports.clear();
    }
}
