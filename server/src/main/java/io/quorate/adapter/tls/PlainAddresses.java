package io.quorate.adapter.tls;

import io.netty.channel.Channel;

import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The addresses that have answered TLS in plain text. One is forgotten with the last connection to
 * it, because a member that restarts may come back with TLS. Safe to share between threads.
 */
final class PlainAddresses {

    /** How long an address is kept for its first connection: longer than callers wait to retry. */
    private static final long UNUSED_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private static final class Use {
        final long addedNanos = System.nanoTime();
        int connections;
    }

    private final Map<SocketAddress, Use> known = new HashMap<>();

    synchronized void add(SocketAddress address) {
        known.putIfAbsent(address, new Use());
    }

    /** Whether a new connection has to be in plain text. If so, it keeps its address known. */
    synchronized boolean join(Channel connection) {
        long now = System.nanoTime();
        known.values()
                .removeIf(use -> use.connections == 0 && now - use.addedNanos > UNUSED_NANOS_MAX);
        SocketAddress address = connection.remoteAddress();
        Use use = known.get(address);
        if (use == null) return false;
        use.connections++;
        connection.closeFuture().addListener(_ -> leave(address, use));
        return true;
    }

    private synchronized void leave(SocketAddress address, Use use) {
        if (--use.connections == 0) known.remove(address, use);
    }
}
