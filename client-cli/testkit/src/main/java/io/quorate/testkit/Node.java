package io.quorate.testkit;

import io.quorate.testkit.process.FreePorts;

/** One member. Its data and its addresses stay the same, whatever happens to what runs on them. */
abstract class Node implements AutoCloseable {

    private final String id;
    private final String clientAddress = freeAddress();
    private final String httpAddress = freeAddress();

    Node(String id) {
        this.id = id;
    }

    static String freeAddress() {
        return "127.0.0.1:" + FreePorts.take();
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

    /** SIGKILL. Returns when it has ended; does nothing if it does not run. */
    abstract void kill();

    /** SIGSTOP: it is paused, and its connections stay open. */
    final void pause() {
        signal("STOP");
    }

    /** SIGCONT. */
    final void resume() {
        signal("CONT");
    }

    /** Sends it a signal, named without SIG. */
    abstract void signal(String name);

    /** Whether it has not ended; true while it is paused. */
    abstract boolean isAlive();

    /** What it has logged since it was made. */
    abstract String log();

    /** Kills it, and removes all that it has left. */
    @Override
    public abstract void close();
}
