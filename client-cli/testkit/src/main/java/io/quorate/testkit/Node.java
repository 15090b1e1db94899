package io.quorate.testkit;

import io.quorate.testkit.process.FreePorts;

import java.util.ArrayList;
import java.util.List;

/** One member. Its data and its addresses stay the same, whatever happens to what runs on them. */
abstract class Node implements AutoCloseable {

    private final String id;
    private final List<Integer> ports = new ArrayList<>();
    private final String clientAddress = freeAddress();
    private final String httpAddress = freeAddress();

    Node(String id) {
        this.id = id;
    }

    /** An address that is its own until it is closed. */
    final String freeAddress() {
        int port = FreePorts.take();
        ports.add(port);
        return "127.0.0.1:" + port;
    }

    /** Its id in the cluster. */
    final String id() {
        return id;
    }

    /** Where clients reach it: host:port. */
    final String clientAddress() {
        return clientAddress;
    }

    /** Where its pages are: host:port. */
    final String httpAddress() {
        return httpAddress;
    }

    /** Starts it, with the data that it has. It must not run. */
    abstract void start();

    /** Ends it as SIGKILL does. Returns when it has ended; does nothing if it does not run. */
    abstract void kill();

    /** Shuts it down gracefully. Returns when it has ended. It must run, and not be paused. */
    abstract void stop();

    /** Freezes it. Its connections stay open. */
    abstract void pause();

    /** Continues it. */
    abstract void resume();

    /** Whether it has not ended; true while it is paused. */
    abstract boolean isAlive();

    /** What it has logged since it was made. */
    abstract String log();

    /** Kills it, and removes all that it has left. */
    abstract void remove();

    @Override
    public final void close() {
        remove();
        ports.forEach(FreePorts::release);
        ports.clear();
    }
}
