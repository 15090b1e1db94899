package io.quorate.fake;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A TCP proxy on loopback. It can hold bytes back, or forget idle connections as a NAT gateway
 * does: it then drops their bytes, and tells neither end. It can also balance over several targets.
 * Thread-safe.
 */
public final class TcpProxy implements AutoCloseable {

    private static final Duration DRAIN_DEADLINE = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(10);

    /** Enough for the headers of a call and its first message. */
    private static final int OPENING_BYTES = 2 << 10;

    private final Supplier<List<String>> targets;
    private final long idleTimeoutNanos;
    private final ServerSocket listener;
    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    private final Semaphore gate = new Semaphore(1);
    private volatile Predicate<String> isBlocked = _ -> false;

    /** A virtual thread that is interrupted closes the socket that it waits for. */
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private TcpProxy(Supplier<List<String>> targets, long idleTimeoutNanos) {
        this.targets = targets;
        this.idleTimeoutNanos = idleTimeoutNanos;
        try {
            listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        } catch (IOException noPort) {
            throw new UncheckedIOException(noPort);
        }
        threads.execute(this::accept);
    }

    /** A proxy to host:port that forgets no connection. */
    public static TcpProxy to(String target) {
        return routing(() -> List.of(target));
    }

    /**
     * A proxy that asks for the targets of each new connection, and takes the first that listens.
     * If none does, it ends the connection.
     */
    public static TcpProxy routing(Supplier<List<String>> targets) {
        return new TcpProxy(targets, Long.MAX_VALUE);
    }

    /** A balancer without health checks: each connection goes to the next target. */
    public static TcpProxy roundRobin(List<String> targets) {
        var next = new AtomicInteger();
        return routing(() -> List.of(targets.get(next.getAndIncrement() % targets.size())));
    }

    /** A proxy to host:port that forgets a connection after so long without a byte. */
    public static TcpProxy withIdleTimeout(String target, Duration idleTimeout) {
        return new TcpProxy(() -> List.of(target), idleTimeout.toNanos());
    }

    /** Where it listens: host:port. */
    public String address() {
        return listener.getInetAddress().getHostAddress() + ":" + listener.getLocalPort();
    }

    /** Whether it still carries a connection that is at least so old. */
    public boolean hasConnectionOlderThan(Duration age) {
        return connections.stream()
                .filter(Connection::isActive)
                .anyMatch(each -> System.nanoTime() - each.openedAtNanos >= age.toNanos());
    }

    /** Holds back all bytes that come from now on. */
    public void hold() {
        gate.acquireUninterruptibly();
    }

    /** From now on ends each connection whose first bytes match, instead of carrying more. */
    public void block(Predicate<String> openings) {
        isBlocked = openings;
    }

    /** Delivers what it has held back, and goes on. */
    public void release() {
        gate.release();
    }

    /** Forgets the connections that it has now. It carries later ones. */
    public void forgetConnections() {
        connections.forEach(each -> each.isForgotten = true);
    }

    /** Waits until each connection has ended or is forgotten. */
    public void awaitNoConnections() {
        long end = System.nanoTime() + DRAIN_DEADLINE.toNanos();
        while (connections.stream().anyMatch(Connection::isActive)) {
            if (System.nanoTime() - end > 0) throw new AssertionError("a connection stays in use");
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private void accept() {
        try (listener) {
            while (true) {
                var connection = new Connection(listener.accept(), targets.get());
                connections.add(connection);
                threads.execute(connection::serve);
            }
        } catch (IOException closed) {
            // The proxy has ended.
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }

    private final class Connection {

        private final Socket caller;
        private final List<String> addresses;
        private final long openedAtNanos = System.nanoTime();
        private volatile long usedAtNanos = openedAtNanos;
        private volatile String opening = "";
        private volatile boolean isForgotten;

        Connection(Socket caller, List<String> addresses) {
            this.caller = caller;
            this.addresses = addresses;
        }

        boolean isActive() {
            return !caller.isClosed()
                    && !isForgotten
                    && System.nanoTime() - usedAtNanos < idleTimeoutNanos;
        }

        void serve() {
            try (caller;
                    var callee = connect()) {
                threads.execute(() -> copy(callee, caller));
                copy(caller, callee);
            } catch (IOException nobodyListens) {
                // The caller sees its connection end.
            }
        }

        private Socket connect() throws IOException {
            for (String address : addresses) {
                var target = URI.create("tcp://" + address);
                try {
                    return new Socket(target.getHost(), target.getPort());
                } catch (ConnectException refused) {
                    // The next one may listen.
                }
            }
            throw new ConnectException("no target listens");
        }

        private void copy(Socket from, Socket to) {
            var bytes = new byte[1 << 16];
            try {
                to.setTcpNoDelay(true);
                var in = from.getInputStream();
                for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                    if (!isActive()) continue;
                    if (from.equals(caller) && opening.length() < OPENING_BYTES) {
                        String more = new String(bytes, 0, count, StandardCharsets.ISO_8859_1);
                        opening = opening.concat(more);
                    }
                    if (isBlocked.test(opening)) break;
                    usedAtNanos = System.nanoTime();
                    gate.acquire();
                    gate.release();
                    to.getOutputStream().write(bytes, 0, count);
                }
            } catch (IOException | InterruptedException ended) {
                // A broken connection ends like a closed one.
            }
            try {
                if (isActive()) to.close();
            } catch (IOException cannotClose) {
                throw new UncheckedIOException(cannotClose);
            }
        }
    }
}
