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

    /** Where the files are. {@code ca} is a name in the directory. */
    record Source(Path directory, Optional<String> ca, Optional<Path> clientCa) {

        CertificateFiles read() throws CertificateFileException {
            for (int attempt = 1; ; attempt++) {
                Path resolved = resolve();
                try {
                    return read(resolved);
                } catch (CertificateFileException failed) {
                    if (attempt == ATTEMPTS_MAX || resolved.equals(resolve())) throw failed;
                }
            }
        }

        private CertificateFiles read(Path resolved) throws CertificateFileException {
            return new CertificateFiles(
                    file(resolved, "tls.crt"),
                    file(resolved, "tls.key"),
                    ca.isEmpty() ? Optional.empty() : Optional.of(file(resolved, ca.get())),
                    clientCa.isEmpty()
                            ? Optional.empty()
                            : Optional.of(PemFile.read(clientCa.get(), clientCa.get())));
        }

        /**
         * Resolves the directory's symlink once, so that all files come from one version.
         * Kubernetes rotates files by repointing {@code ..data}; other tools repoint the whole
         * directory.
         */
        private Path resolve() {
            Path data = directory.resolve("..data");
            try {
                return Files.isSymbolicLink(data)
                        ? directory.resolve(Files.readSymbolicLink(data))
                        : directory.toRealPath();
            } catch (IOException _) {
                return directory; // Reading its first file tells the cause.
            }
        }

        private PemFile file(Path resolved, String name) throws CertificateFileException {
            return PemFile.read(directory.resolve(name), resolved.resolve(name));
        }
    }

    /** A node's certificate, its key, and the CAs. */
    static Source ofNode(Path directory, Optional<Path> clientCa) {
        return new Source(directory, Optional.of("ca.crt"), clientCa);
    }

    /** A server's certificate and private key, but no CA certificates. */
    static Source ofServer(Path directory) {
        return new Source(directory, Optional.empty(), Optional.empty());
    }
}
