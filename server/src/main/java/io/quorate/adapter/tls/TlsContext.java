package io.quorate.adapter.tls;

import io.quorate.wire.CertificateFileException;
import io.quorate.wire.PemFile;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;

/**
 * A certificate, its key and the CAs, checked against each other. Each context has its own cache of
 * sessions, so no session outlives the CAs that verified it. Safe to share between threads.
 *
 * @param verifier empty for a port that verifies nobody
 * @param expiry the earliest expiry in the chain of {@code certificate}
 */
record TlsContext(
        CertificateFiles files,
        X509Certificate certificate,
        Optional<ChainVerifier> verifier,
        Instant expiry,
        SSLContext jdk) {

    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    /** The cipher suites that HTTP/2 allows (RFC 9113, section 9.2.2). */
    private static final String[] CIPHERS = {
        "TLS_AES_128_GCM_SHA256",
        "TLS_AES_256_GCM_SHA384",
        "TLS_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256"
    };

    /** The size of the TLS session cache. The JDK's default of 20,480 would strain a small heap. */
    private static final int SESSIONS_MAX = 256;

    /** An empty password, since the key store exists only in memory. */
    private static final char[] NO_PASSWORD = {};

    static TlsContext load(CertificateFiles files) throws CertificateFileException {
        PemFile file = files.certificate();
        List<X509Certificate> chain = file.certificates();
        PrivateKey key = files.key().privateKey(file);
        Optional<ChainVerifier> verifier = verifier(files);
        try {
            TrustedCas.requireCurrent(chain.getFirst());
            if (verifier.isPresent()) {
                verifier.get().nodes().verify(chain, TrustedCas.Usage.SERVER);
                verifier.get().nodes().verify(chain, TrustedCas.Usage.CLIENT);
            }
            SSLContext jdk = jdk(chain, key, verifier);
            return new TlsContext(files, chain.getFirst(), verifier, TrustedCas.expiry(chain), jdk);
        } catch (CertificateException refused) {
            throw file.problem(refused.getMessage());
        } catch (GeneralSecurityException | IOException refused) {
            throw file.problem("cannot be used: " + refused.getMessage());
        }
    }

    private static Optional<ChainVerifier> verifier(CertificateFiles files)
            throws CertificateFileException {
        if (files.ca().isEmpty()) return Optional.empty();
        PemFile ca = files.ca().get();
        return Optional.of(
                new ChainVerifier(TrustedCas.of(ca), TrustedCas.of(files.clientCa().orElse(ca))));
    }

    private static SSLContext jdk(
            List<X509Certificate> chain, PrivateKey key, Optional<ChainVerifier> verifier)
            throws GeneralSecurityException, IOException {
        // Use JKS because, unlike PKCS12, it accepts a certificate chain in any order and runs no
        // key derivation on the password.
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
        var keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, NO_PASSWORD);
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), verifier.stream().toArray(TrustManager[]::new), null);
        context.getServerSessionContext().setSessionCacheSize(SESSIONS_MAX);
        return context;
    }

    /** Creates the SSL engine for one connection, with ALPN protocols in order of preference. */
    SSLEngine newEngine(TrustedCas.Usage side, List<Protocol> protocols) {
        SSLEngine engine = jdk.createSSLEngine();
        engine.setUseClientMode(side == TrustedCas.Usage.CLIENT);
        var parameters = new SSLParameters(CIPHERS, PROTOCOLS);
        parameters.setUseCipherSuitesOrder(true);
        parameters.setApplicationProtocols(
                protocols.stream().map(Protocol::alpn).toArray(String[]::new));
        engine.setSSLParameters(parameters);
        return engine;
    }
}
