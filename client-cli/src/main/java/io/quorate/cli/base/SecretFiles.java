package io.quorate.cli.base;

import io.quorate.cli.output.FileErrors;
import io.quorate.client.Tls;
import io.quorate.wire.SecretFile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;

/**
 * Reads files with keys and passwords, but refuses world-readable ones. On failure, each method
 * throws an {@link IllegalArgumentException} that names the file and the cause.
 */
public final class SecretFiles {

    private static final int PASSWORD_BYTES_MAX = 4096;

    /** Kubernetes keeps this link in each directory where it has mounted a secret. */
    private static final String KUBERNETES_LINK = "..data";

    private SecretFiles() {}

    /** Loads the TLS settings from a directory, and checks that its key is not world-readable. */
    static Tls tls(Path directory) {
        Tls tls = Tls.fromDirectory(directory);
        Path key = directory.resolve("tls.key");
        if (Files.exists(key)) checkIsPrivate(key);
        return tls;
    }

    /** The password in a file, without the line end that editors and {@code echo} add. */
    public static String password(Path file) {
        checkIsPrivate(file);
        return SecretFile.read(file, "a password", PASSWORD_BYTES_MAX);
    }

    /**
     * Refuses a world-readable file. Group access is allowed. A secret mounted into a container is
     * exempt, because it has mode 0644 or 0444 by default, and the user cannot change the mode.
     */
    public static void checkIsPrivate(Path file) {
        try {
            boolean isPublic =
                    Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
            if (!isPublic || isMounted(file)) return;
        } catch (IOException failed) {
            String why =
                    failed instanceof NoSuchFileException
                            ? "there is no such file"
                            : FileErrors.reason(failed);
            throw new IllegalArgumentException(file + ": " + why, failed);
        }
        throw new IllegalArgumentException(
                file + ": every user of this machine can read it; run 'chmod 600' on it");
    }

    private static boolean isMounted(Path file) throws IOException {
        return Files.isSymbolicLink(file.resolveSibling(KUBERNETES_LINK))
                || Files.getFileStore(file).isReadOnly();
    }
}
