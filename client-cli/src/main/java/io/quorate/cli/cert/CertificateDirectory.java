package io.quorate.cli.cert;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.quorate.cli.base.SecretFiles;
import io.quorate.cli.base.TempFileName;
import io.quorate.cli.cert.CertificateAuthority.Credential;
import io.quorate.wire.PemFile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

/**
 * A directory with a CA's files, and a subdirectory for each node and user. Each file is replaced
 * atomically, because a node may read its files at any time.
 */
record CertificateDirectory(Path root) {

    private static final String CA = "ca.crt";
    private static final String CA_KEY = "ca.key";
    private static final String CERTIFICATE = "tls.crt";
    private static final String KEY = "tls.key";

    /** The reserved file names, which no node or user can have as its name. */
    static final List<String> OWN_FILES = List.of(CA, CA_KEY, CERTIFICATE, KEY);

    private static final String SECRET = "rw-------";
    private static final String PUBLIC = "rw-r--r--";

    void checkHasNoAuthority() throws IOException {
        checkLack(root, List.of(CA_KEY, CA), "'kvctl cert node' and 'kvctl cert user' add to it");
    }

    void checkLacks(Subject subject, String advice) throws IOException {
        checkLack(root.resolve(subject.name()), List.of(KEY, CERTIFICATE), advice);
    }

    private static void checkLack(Path directory, List<String> names, String advice)
            throws IOException {
        for (String name : names) {
            Path file = directory.resolve(name);
            if (Files.exists(file, NOFOLLOW_LINKS)) {
                throw new IOException(file + " exists already; " + advice);
            }
        }
    }

    /**
     * Writes a new CA's key and certificate. Never overwrites a file, so if two commands create the
     * CA at the same time, one of the commands fails.
     */
    void writeAuthority(Credential own) throws IOException, GeneralSecurityException {
        create(root);
        writeNew(root.resolve(CA_KEY), pem("PRIVATE KEY", own.key().getEncoded()), SECRET);
        writeNew(root.resolve(CA), pem("CERTIFICATE", own.certificate().getEncoded()), PUBLIC);
    }

    /**
     * Reads the CA's key and certificate. The first certificate in {@code ca.crt} is used for
     * signing; during a CA rotation, the file may contain more.
     */
    Credential readAuthority() throws IOException {
        PemFile certificates = PemFile.read(root.resolve(CA));
        PemFile key = PemFile.read(root.resolve(CA_KEY));
        try {
            SecretFiles.checkIsPrivate(key.path());
        } catch (IllegalArgumentException exposed) {
            throw new IOException(exposed.getMessage(), exposed);
        }
        var signer = certificates.certificates().getFirst();
        if (signer.getBasicConstraints() < 0) {
            throw certificates.problem("its first certificate is not that of a CA");
        }
        Instant end = signer.getNotAfter().toInstant();
        if (end.isBefore(Instant.now())) {
            throw certificates.problem("the certificate expired at " + end);
        }
        return new Credential(signer, key.privateKey(certificates));
    }

    /** Writes the subject's key and certificates, and returns their directory. */
    Path write(Subject subject, Credential credential)
            throws IOException, GeneralSecurityException {
        Path directory = root.resolve(subject.name());
        create(directory);
        replace(directory.resolve(CA), PemFile.read(root.resolve(CA)).text(), PUBLIC);
        replace(directory.resolve(KEY), pem("PRIVATE KEY", credential.key().getEncoded()), SECRET);
        String certificate = pem("CERTIFICATE", credential.certificate().getEncoded());
        replace(directory.resolve(CERTIFICATE), certificate, PUBLIC);
        return directory;
    }

    private static void create(Path directory) throws IOException {
        if (Files.exists(directory, NOFOLLOW_LINKS) && !Files.isDirectory(directory)) {
            throw new IOException(directory + " is not a directory");
        }
        Files.createDirectories(directory);
    }

    private static void replace(Path file, String text, String mode) throws IOException {
        Path next = TempFileName.of(file);
        try {
            writeNew(next, text, mode);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    private static void writeNew(Path file, String text, String mode) throws IOException {
        var permissions = PosixFilePermissions.fromString(mode);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(permissions));
        Files.writeString(file, text, ISO_8859_1);
    }

    private static String pem(String label, byte[] der) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }
}
