package io.quorate.cli.base;

import io.quorate.wire.PemFile;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/** Detects whether a {@code --tls-dir} authenticates a user or only enables encryption. */
public final class UserCertificate {

    private static final Pattern NODE = Pattern.compile("quorate://[^/]*/node/.*");

    private UserCertificate() {}

    /**
     * Whether the directory has a TLS certificate that could sign a user in. Any certificate except
     * a node's could do so, because the server can take the certificate's common name as the user
     * name.
     */
    static boolean isIn(Path directory) {
        try {
            PemFile file = PemFile.read(directory.resolve("tls.crt"));
            return !isOfNode(file.certificates().getFirst());
        } catch (IOException | CertificateParsingException _) {
            // Ignore the error. The client reports an unreadable certificate when it loads it.
            return false;
        }
    }

    /**
     * Whether a certificate belongs to a cluster node: it has a node's URI as a subject alternative
     * name.
     */
    public static boolean isOfNode(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names != null
                && names.stream()
                        .map(name -> String.valueOf(name.get(1)))
                        .anyMatch(NODE.asMatchPredicate());
    }
}
