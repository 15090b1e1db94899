package io.quorate.wire;

import java.io.IOException;
import java.nio.file.Path;

/** A file of certificates or a key cannot be used. The message names the file and the cause. */
public final class CertificateFileException extends IOException {

    private static final long serialVersionUID = 1L;

    CertificateFileException(Path file, String cause) {
        super(file + ": " + cause);
    }
}
