package io.quorate.adapter.tls;

import static java.util.Comparator.comparingLong;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The connections of a port that have not finished their handshake. They are unauthenticated, so
 * their time and bytes are limited, and the oldest are evicted for new ones. Owned by the port's
 * event loop.
 */
final class PendingHandshakes {

    static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * The limit on bytes received by all pending TLS handshakes. These bytes pile up while the
     * handshakes wait for the handshake thread. A normal handshake has 2 to 5 KiB.
     */
    static final long BYTES_MAX = 32 << 20;

    /**
     * The limit on pending handshakes. Each takes about 20 KiB of heap. A higher limit would not
     * help, because the handshake thread could not finish more of them within the timeout.
     */
    static final int COUNT_MAX = 4_096;

    private final TlsFailures failures;
    private final Duration timeout;
    private final SequencedSet<Entry> oldestFirst = new LinkedHashSet<>();
    private long bytes;

    PendingHandshakes(TlsFailures failures, Duration timeout) {
        this.failures = failures;
        this.timeout = timeout;
    }

    /** Closes the oldest pending connection. Returns false if there is none. */
    boolean evictOldest() {
        if (oldestFirst.isEmpty()) return false;
        oldestFirst.getFirst().fail(HandshakeFailure.EVICTED, "a newer one needs its place");
        return true;
    }

    /**
     * Tracks one connection. This handler comes before the TLS handler in the pipeline, so that it
     * can close the socket without a TLS shutdown.
     */
    final class Entry extends ChannelInboundHandlerAdapter {

        private ChannelHandlerContext context;
        private Optional<Future<?>> timer = Optional.empty();
        private long received;
        private boolean hasFailed;

        @Override
        public void channelActive(ChannelHandlerContext active) {
            context = active;
            if (oldestFirst.size() == COUNT_MAX) evictOldest();
            oldestFirst.add(this);
            Runnable late = () -> fail(HandshakeFailure.TIMEOUT, "no handshake in time");
            long nanos = timeout.toNanos();
            timer = Optional.of(active.executor().schedule(late, nanos, TimeUnit.NANOSECONDS));
            active.channel().closeFuture().addListener(_ -> forget());
            active.fireChannelActive();
        }

        @Override
        public void channelRead(ChannelHandlerContext reading, Object message) {
            if (message instanceof ByteBuf read && oldestFirst.contains(this)) {
                received += read.readableBytes();
                bytes += read.readableBytes();
            }
            reading.fireChannelRead(message);
            while (bytes > BYTES_MAX) {
                Entry largest =
                        Collections.max(oldestFirst, comparingLong(entry -> entry.received));
                largest.fail(HandshakeFailure.EVICTED, "it has sent too much before its handshake");
            }
        }

        /** Stops tracking the connection, because its handshake has succeeded. */
        void finish() {
            if (forget()) context.pipeline().remove(this);
        }

        private void fail(HandshakeFailure reason, String why) {
            if (!forget()) return;
            hasFailed = true;
            failures.add(reason, context.channel(), why);
            var _ = context.close();
        }

        private boolean forget() {
            if (!oldestFirst.remove(this)) return false;
            bytes -= received;
            timer.ifPresent(running -> running.cancel(false));
            return true;
        }

        /** Whether the handshake was cut off by a limit. If so, the failure is already reported. */
        boolean hasFailed() {
            return hasFailed;
        }
    }
}
