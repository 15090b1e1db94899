package io.quorate.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Finds free loopback ports. They lie below the system's ephemeral port range, so that no outgoing
 * connection takes a port before the test binds it.
 *
 * <p>The port of a killed node looks free to tests in another process. So each process takes ports
 * only from blocks that it has claimed. It claims a block by listening on the block's first port.
 */
public final class FreePorts {

    private static final int FIRST = 15_000;
    private static final int END = 32_000;
    private static final int BLOCK = 100;

    /** Each socket reserves a block of ports while the block is in use. Keyed by the first port. */
    private static final Map<Integer, ServerSocket> CLAIMS = new HashMap<>();

    private static final NavigableSet<Integer> TAKEN = new TreeSet<>();

    // The next port to try. The first depends on the pid, so that test JVMs rarely compete.
    private static int next = FIRST + (int) (ProcessHandle.current().pid() * 97 % (END - FIRST));

    private FreePorts() {}

    /** A port that was free a moment ago and that no other caller holds. */
    public static synchronized int take() {
        for (int tried = 0; tried < END - FIRST; tried++) {
            int port = next;
            next = next + 1 < END ? next + 1 : FIRST;
            if (tryToTake(port)) return port;
        }
        throw new IllegalStateException("no free port from " + FIRST + " to " + END);
    }

    /** Gives a port back. It is reused only after all other ports were tried. */
    public static synchronized void release(int port) {
        TAKEN.remove(port);
        int block = port - port % BLOCK;
        if (!CLAIMS.containsKey(block) || !TAKEN.subSet(block, block + BLOCK).isEmpty()) return;
        try {
            CLAIMS.remove(block).close();
        } catch (IOException cannotClose) {
            throw new UncheckedIOException(cannotClose);
        }
    }

    private static boolean tryToTake(int port) {
        if (TAKEN.contains(port)) return false;
        int block = port - port % BLOCK;
        try {
            if (!CLAIMS.containsKey(block)) CLAIMS.put(block, listenOn(block));
            listenOn(port).close();
            return TAKEN.add(port);
        } catch (IOException taken) {
            release(port);
            return false;
        }
    }

    private static ServerSocket listenOn(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
