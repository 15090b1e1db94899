package io.quorate.wire;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

import javax.net.ssl.SSLException;

/** Says why a client's TLS handshake failed, in the same words for the JDK and for BoringSSL. */
public final class HandshakeErrors {

    /** The prefix of every message that describes a failed handshake. */
    public static final String PREFIX = "TLS: ";

    private static final int CAUSES_MAX = 16;
    private static final int CHARACTERS_MAX = 200;

    private final List<Throwable> causes = new ArrayList<>();
    private final StringBuilder messages = new StringBuilder();

    private HandshakeErrors(Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (causes.size() == CAUSES_MAX) break;
            causes.add(each);
            messages.append(String.valueOf(each.getMessage()).toLowerCase(Locale.ROOT));
        }
    }

    /** Describes a TLS failure in one line. Empty for any other failure. */
    public static Optional<String> describe(Throwable failure) {
        var it = new HandshakeErrors(failure);
        return it.has(SSLException.class) ? Optional.of(PREFIX + it.cause()) : Optional.empty();
    }

    private String cause() {
        if (has(CertificateExpiredException.class)) return "the server's certificate has expired";
        if (has(CertificateNotYetValidException.class)) {
            return "the server's certificate is not valid yet";
        }
        if (has(CertPathBuilderException.class)
                || (has(CertPathValidatorException.class) && says("trust anchor", "signature"))) {
            return "the server's certificate is not from a CA that this client trusts";
        }
        if (has(CertificateException.class)) {
            return says("no subject alternative", "no name matching")
                    ? "the server's certificate does not name this host"
                    : "the server's certificate is not acceptable: " + lastMessage();
        }
        if (says("not an ssl/tls record", "wrong_version_number", "unrecognized ssl message")) {
            return "the port speaks plain text";
        }
        if (says("certificate_required")) return "the server demands a client certificate";
        if (says("certificate_expired")) return "the client's certificate has expired";
        if (says("bad_certificate", "certificate_unknown", "unknown_ca", "bad certificate")) {
            return "the server refuses the client's certificate, which may be missing, expired or"
                    + " from another CA";
        }
        return lastMessage();
    }

    private boolean has(Class<? extends Throwable> kind) {
        return causes.stream().anyMatch(kind::isInstance);
    }

    private boolean says(String... texts) {
        return List.of(texts).stream().anyMatch(text -> messages.indexOf(text) >= 0);
    }

    /** The root cause's message, truncated and sanitized: it may quote the server's certificate. */
    private String lastMessage() {
        String text = String.valueOf(causes.get(causes.size() - 1).getMessage());
        return text.substring(0, Math.min(text.length(), CHARACTERS_MAX)).replaceAll("[^ -~]", "?");
    }
}
