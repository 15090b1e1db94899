package io.quorate.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * The content of a PEM file (RFC 7468). Text between its blocks is ignored. {@code path} is the
 * name by which the operator knows the file.
 */
public record PemFile(Path path, String text) {

    /** The largest PEM file: several times the size of a bundle of all public CAs. */
    private static final int BYTES_MAX = 1 << 20;

    private static final String BEGIN = "-----BEGIN ";
    private static final Pattern BLOCK =
            Pattern.compile(BEGIN + "([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    /** What stands between a BEGIN line and its END line. */
    record Block(String label, String body) {

        /** Throws {@link IllegalArgumentException} unless the body is base64. */
        byte[] bytes() {
            return Base64.getDecoder().decode(body.replaceAll("\\s", ""));
        }

        @Override
        public String toString() {
            return label;
        }
    }

    public static PemFile read(Path path) throws CertificateFileException {
        return read(path, path);
    }

    /** Reads {@code source}. Messages call it {@code path}, the name that the operator knows. */
    public static PemFile read(Path path, Path source) throws CertificateFileException {
        String problem;
        try {
            var file = Files.readAttributes(source, BasicFileAttributes.class);
            if (file.isRegularFile() && file.size() <= BYTES_MAX) {
                return new PemFile(path, Files.readString(source, ISO_8859_1));
            }
            problem = file.isRegularFile() ? "is larger than 1 MiB" : "is not a regular file";
        } catch (NoSuchFileException cause) {
            problem = "does not exist";
        } catch (IOException failed) {
            problem = "cannot be read: " + FileFailures.reason(failed);
        }
        throw new CertificateFileException(path, problem);
    }

    /** The file's blocks. Throws if one is cut off, as in a file that is still being written. */
    List<Block> blocks() throws CertificateFileException {
        List<Block> blocks =
                BLOCK.matcher(text)
                        .results()
                        .map(at -> new Block(at.group(1), at.group(2)))
                        .toList();
        if (text.split(BEGIN, -1).length - 1 > blocks.size()) {
            throw problem("is cut off: a BEGIN line has no END line");
        }
        return blocks;
    }

    /** The file's certificates in order; at least one. */
    public List<X509Certificate> certificates() throws CertificateFileException {
        List<X509Certificate> all = new ArrayList<>();
        for (Block block : blocks()) {
            if (!block.label().equals("CERTIFICATE")) continue;
            try {
                var der = new ByteArrayInputStream(block.bytes());
                var factory = CertificateFactory.getInstance("X.509");
                all.add((X509Certificate) factory.generateCertificate(der));
            } catch (CertificateException | IllegalArgumentException malformed) {
                throw problem(
                        "certificate %d is malformed: %s"
                                .formatted(all.size() + 1, malformed.getMessage()));
            }
        }
        if (all.isEmpty()) throw problem("holds no certificate in PEM format");
        return all;
    }

    /** Trust managers that take only the CAs in this file. */
    public TrustManager[] trustManagers() throws CertificateFileException {
        List<X509Certificate> cas = certificates();
        try {
            var store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate ca : cas) store.setCertificateEntry("ca" + store.size(), ca);
            var factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException | IOException refused) {
            throw problem("cannot be used: " + refused.getMessage());
        }
    }

    /** The file's private key, which must match the first certificate in {@code chain}. */
    public PrivateKey privateKey(PemFile chain) throws CertificateFileException {
        return PrivateKeys.read(this, chain.certificates().get(0).getPublicKey(), chain.path);
    }

    public CertificateFileException problem(String cause) {
        return new CertificateFileException(path, cause);
    }

    /** Only the path, because the content may be a secret. */
    @Override
    public String toString() {
        return path.toString();
    }
}
