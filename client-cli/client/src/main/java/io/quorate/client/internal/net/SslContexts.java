package io.quorate.client.internal.net;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.util.AdvancedTlsX509KeyManager;

import java.io.IOException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/** Builds Netty's TLS contexts. Host name checks are enabled by gRPC, for each connection. */
public final class SslContexts {

    /** Which TLS implementation to use. */
    public enum Provider {
        /** The BoringSSL bundled with gRPC if its native library loads, else the JDK's TLS. */
        FASTEST,
        JDK
    }

    private SslContexts() {}

    static SslContext ofFiles(TlsFiles.Content files, Provider provider) throws IOException {
        var builder = SslContextBuilder.forClient().trustManager(files.ca().certificates());
        boolean isNative = provider == Provider.FASTEST && OpenSsl.isAvailable();
        if (files.identity().isPresent()) {
            TlsFiles.IdentityContent own = files.identity().get();
            List<X509Certificate> chain = own.certificate().certificates();
            PrivateKey key = own.key().privateKey(own.certificate());
            Instant end = chain.get(0).getNotAfter().toInstant();
            if (end.isBefore(Instant.now())) {
                throw own.certificate().problem("the certificate expired at " + end);
            }
            builder.keyManager(alwaysShowing(chain, key));
            // Netty cannot pass an EdDSA key to BoringSSL.
            isNative &= !key.getAlgorithm().equals("EdDSA");
        }
        return build(builder, isNative ? SslProvider.OPENSSL : SslProvider.JDK);
    }

    /**
     * A key manager that always presents the client's certificate. The JDK's key managers withhold
     * a certificate whose CA the server does not list. The client would then run anonymously, and
     * never learn that the server rejects its certificate.
     */
    private static KeyManager alwaysShowing(List<X509Certificate> chain, PrivateKey key) {
        var keys = new AdvancedTlsX509KeyManager();
        keys.updateIdentityCredentials(chain.toArray(X509Certificate[]::new), key);
        return keys;
    }

    /**
     * Builds a TLS context from the given managers. It uses the JDK's TLS provider, because a key
     * manager's private key may be in hardware that does not export it.
     */
    public static SslContext ofManagers(Optional<TrustManager> trust, Optional<KeyManager> keys) {
        var builder = SslContextBuilder.forClient();
        trust.ifPresent(builder::trustManager);
        keys.ifPresent(builder::keyManager);
        try {
            return build(builder, SslProvider.JDK);
        } catch (SSLException invalid) {
            throw new IllegalArgumentException(invalid.getMessage(), invalid);
        }
    }

    private static SslContext build(SslContextBuilder builder, SslProvider provider)
            throws SSLException {
        return GrpcSslContexts.configure(builder, provider).protocols("TLSv1.3", "TLSv1.2").build();
    }
}
