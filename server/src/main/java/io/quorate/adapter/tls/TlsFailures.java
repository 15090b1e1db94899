package io.quorate.adapter.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.NotSslRecordException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;

/** Counts and logs a port's failed handshakes. Runs on the event loop; any thread reads counts. */
public final class TlsFailures {

    private static final Logger LOG = LoggerFactory.getLogger(TlsFailures.class);

    /** The minimum interval between log lines for one reason, since anyone can cause failures. */
    private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int CHARACTERS_MAX = 300;

    private final Port port;
    private final Map<HandshakeFailure, Long> counts = new ConcurrentHashMap<>();
    private final Map<HandshakeFailure, Long> loggedNanos = new EnumMap<>(HandshakeFailure.class);

    TlsFailures(Port port) {
        this.port = port;
    }

    public long count(HandshakeFailure reason) {
        return counts.getOrDefault(reason, 0L);
    }

    void add(HandshakeFailure reason, Channel connection, String why) {
        counts.merge(reason, 1L, Long::sum);
        long now = System.nanoTime();
        if (now - loggedNanos.getOrDefault(reason, now - LINE_NANOS) < LINE_NANOS) return;
        loggedNanos.put(reason, now);
        LOG.info(
                "the {} port has closed a connection from {}: {}",
                port.word(),
                connection.remoteAddress(),
                printable(why));
    }

    /** The TLS error behind a failure, as one short line; empty if TLS was not the cause. */
    public static Optional<String> explain(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NotSslRecordException) {
                return Optional.of("the other end does not speak TLS");
            }
            if (cause instanceof SSLException) return Optional.of(printable(cause.getMessage()));
        }
        return Optional.empty();
    }

    /** Sanitizes and shortens text for the log, since the peer controls its certificate's names. */
    static String printable(String text) {
        String line = String.valueOf(text).replaceAll("[^ -~]", "?");
        return line.length() <= CHARACTERS_MAX ? line : line.substring(0, CHARACTERS_MAX) + "...";
    }
}
