package io.quorate.adapter.tls;

import io.netty.channel.Channel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * The open connections whose peer presented a certificate. A connection is closed when that
 * certificate expires or its CA is removed. Safe to share between threads.
 */
final class VerifiedConnections {

    private static final Logger LOG = LoggerFactory.getLogger(VerifiedConnections.class);

    /** The grace period for calls in flight to finish, and for a peer link to reconnect. */
    private static final long GRACE_MILLIS = 5_000;

    private record Proof(List<X509Certificate> chain, TrustedCas.Usage usage, TlsContext by) {}

    private final CertificateNames names;
    private final Map<Channel, Proof> open = new ConcurrentHashMap<>();

    VerifiedConnections(CertificateNames names) {
        this.names = names;
    }

    /**
     * Adds a connection whose handshake has succeeded, and returns the identity of its other end.
     * Throws if the connection has resumed a session whose certificate has expired.
     */
    Optional<Identity> add(Channel connection, SSLEngine engine, TlsContext by)
            throws CertificateException {
        Certificate[] shown;
        try {
            shown = engine.getSession().getPeerCertificates();
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
        List<X509Certificate> chain = Stream.of(shown).map(X509Certificate.class::cast).toList();
        TrustedCas.requireCurrent(chain.getFirst());
        var usage = engine.getUseClientMode() ? TrustedCas.Usage.SERVER : TrustedCas.Usage.CLIENT;
        open.put(connection, new Proof(chain, usage, by));
        connection.closeFuture().addListener(_ -> open.remove(connection));
        return Optional.of(names.identity(chain.getFirst()));
    }

    /**
     * Verifies again each connection whose certificate has expired, or whose CAs were reloaded
     * since its last check. Do not call it on an event loop.
     */
    void verifyAll(TlsContext current) {
        Instant now = Instant.now();
        open.forEach((connection, proof) -> {
            boolean hasExpired = now.isAfter(TrustedCas.expiry(proof.chain()));
            if (hasExpired || !proof.by().equals(current)) verify(connection, proof, current);
        });
    }

    private void verify(Channel connection, Proof proof, TlsContext current) {
        try {
            current.verifier().orElseThrow().verify(proof.chain(), proof.usage());
            open.replace(connection, new Proof(proof.chain(), proof.usage(), current));
        } catch (CertificateException refused) {
            open.remove(connection);
            LOG.info(
                    "closing the connection with {}: {}",
                    connection.remoteAddress(),
                    TlsFailures.printable(refused.getMessage()));
            close(connection);
        }
    }

    /**
     * Closes a connection gracefully, and then by force once the grace period is over. Without the
     * forced close, HTTP/2 would wait for all streams to end.
     */
    private static void close(Channel connection) {
        var _ = connection.close();
        Runnable cut = () -> connection.unsafe().close(connection.voidPromise());
        var _ = connection.eventLoop().schedule(cut, GRACE_MILLIS, TimeUnit.MILLISECONDS);
    }
}
