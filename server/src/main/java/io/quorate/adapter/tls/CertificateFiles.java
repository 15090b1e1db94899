package io.quorate.adapter.tls;

import io.quorate.wire.CertificateFileException;
import io.quorate.wire.PemFile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The contents of a certificate directory at one moment.
 *
 * @param ca empty for a port that does not verify clients
 * @param clientCa empty if {@code ca} also signs user certificates
 */
record CertificateFiles(
        PemFile certificate, PemFile key, Optional<PemFile> ca, Optional<PemFile> clientCa) {

    /** The most attempts to read the files, if the directory is replaced during the read. */
    private static final int ATTEMPTS_MAX = 10;

    interface Source {
        CertificateFiles read() throws CertificateFileException;
    }

    private interface Reader {
        CertificateFiles read(Path resolved) throws CertificateFileException;
    }

    /** A node's certificate, its key, and the CAs. */
    static Source ofNode(Path directory, Optional<Path> clientCa) {
        return resolving(
                directory,
                resolved ->
                        new CertificateFiles(
                                file(directory, resolved, "tls.crt"),
                                file(directory, resolved, "tls.key"),
                                Optional.of(file(directory, resolved, "ca.crt")),
                                clientCa.isEmpty()
                                        ? Optional.empty()
                                        : Optional.of(
                                                PemFile.read(clientCa.get(), clientCa.get()))));
    }

    /** Reads a server's certificate and private key from a directory, but no CA certificates. */
    static Source ofServer(Path directory) {
        return resolving(
                directory,
                resolved ->
                        new CertificateFiles(
                                file(directory, resolved, "tls.crt"),
                                file(directory, resolved, "tls.key"),
                                Optional.empty(),
                                Optional.empty()));
    }

    private static Source resolving(Path directory, Reader reader) {
        return () -> {
            for (int attempt = 1; ; attempt++) {
                Path resolved = resolve(directory);
                try {
                    return reader.read(resolved);
                } catch (CertificateFileException failed) {
                    if (attempt == ATTEMPTS_MAX || resolved.equals(resolve(directory)))
                        throw failed;
                }
            }
        };
    }

    /**
     * Resolves the directory's symlink once, so that all files come from one version. Kubernetes
     * rotates files by repointing {@code ..data}; other tools repoint the whole directory.
     */
    private static Path resolve(Path directory) {
        Path data = directory.resolve("..data");
        try {
            return Files.isSymbolicLink(data)
                    ? directory.resolve(Files.readSymbolicLink(data))
                    : directory.toRealPath();
        } catch (IOException _) {
            return directory; // Reading its first file tells the cause.
        }
    }

    private static PemFile file(Path directory, Path resolved, String name)
            throws CertificateFileException {
        return PemFile.read(directory.resolve(name), resolved.resolve(name));
    }
}
