package io.quorate.adapter.tls;

import io.netty.channel.Channel;

import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The addresses that answered a TLS handshake in plain text. An address is forgotten when its last
 * connection closes, because a restarted member may have TLS. Safe to share between threads.
 */
final class PlainAddresses {

    /**
     * How long an address stays marked as plain text if no connection to it is opened. Normally the
     * reconnect after the failed TLS handshake comes within this time.
     */
    private static final long UNUSED_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private static final class Use {
        final long addedNanos = System.nanoTime();
        int connections;
    }

    private final Map<SocketAddress, Use> known = new HashMap<>();

    synchronized void add(SocketAddress address) {
        known.putIfAbsent(address, new Use());
    }

    /**
     * Whether a new connection must use plain text instead of TLS. If so, the remote address stays
     * marked as plain text at least until this connection closes.
     */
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
