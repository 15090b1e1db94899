package io.quorate.adapter.tls;

import io.quorate.wire.CertificateFileException;
import io.quorate.wire.PemFile;

import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

import javax.net.ssl.X509TrustManager;

/** The CAs of one file. The JDK verifies chains; this class says in plain words why one fails. */
record TrustedCas(Path file, Instant firstExpiry, X509TrustManager verifier) {

    /** The side of a connection that presents a certificate. */
    enum Usage {
        CLIENT,
        SERVER
    }

    /** The JDK trust manager's {@code authType}. In TLS 1.3, certificates do no key exchange. */
    private static final String KEY_EXCHANGE = "UNKNOWN";

    static TrustedCas of(PemFile file) throws CertificateFileException {
        var verifier = (X509TrustManager) file.trustManagers()[0];
        return new TrustedCas(file.path(), expiry(file.certificates()), verifier);
    }

    boolean hasKeyOf(X509Certificate certificate) {
        return Stream.of(verifier.getAcceptedIssuers())
                .anyMatch(ca -> ca.getPublicKey().equals(certificate.getPublicKey()));
    }

    /** Throws unless the chain is valid now, and leads to one of these CAs. */
    void verify(List<X509Certificate> chain, Usage usage) throws CertificateException {
        requireCurrent(chain.getFirst());
        X509Certificate[] all = chain.toArray(X509Certificate[]::new);
        try {
            switch (usage) {
                case CLIENT -> verifier.checkClientTrusted(all, KEY_EXCHANGE);
                case SERVER -> verifier.checkServerTrusted(all, KEY_EXCHANGE);
            }
        } catch (CertificateException refused) {
            String untrusted = "is not signed by a CA in " + file;
            String why =
                    switch (refused.getCause()) {
                        case CertPathBuilderException _ -> untrusted;
                        case CertPathValidatorException bad -> untrusted + ": " + bad.getMessage();
                        case null, default -> "is refused: " + refused.getMessage();
                    };
            throw new CertificateException(describe(chain.getFirst()) + " " + why);
        }
    }

    /** Throws if the certificate has expired, or is not valid yet. */
    static void requireCurrent(X509Certificate certificate) throws CertificateException {
        Instant now = Instant.now();
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        if (now.isAfter(until)) {
            throw new CertificateException(describe(certificate) + " expired at " + until);
        }
        if (now.isBefore(from)) {
            throw new CertificateException(describe(certificate) + " is not valid before " + from);
        }
    }

    /** When the first of these certificates expires. */
    static Instant expiry(List<X509Certificate> certificates) {
        return certificates.stream()
                .map(each -> each.getNotAfter().toInstant())
                .min(Instant::compareTo)
                .orElseThrow();
    }

    private static String describe(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().getName();
        return "the certificate" + (subject.isEmpty() ? "" : " '" + subject + "'");
    }
}
