package io.quorate.client.internal.call;

import io.quorate.client.internal.Log;
import io.quorate.wire.AuthorizationHeader;
import io.quorate.wire.SecretFile;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A file whose token another program renews, as Kubernetes does. Owned by the event loop. */
public final class TokenFile {

    private static final long READ_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Path file;
    private long readNanos;
    private boolean isDue = true;
    private boolean isFailing;

    TokenFile(Path file) {
        this.file = file;
    }

    /** Throws an {@code IllegalArgumentException} that names the file and the cause. */
    public static String read(Path file) {
        String token =
                SecretFile.read(file, "a secret", AuthorizationHeader.TOKEN_BYTES_MAX).strip();
        if (AuthorizationHeader.canCarry(token)) return token;
        throw new IllegalArgumentException(
                file + ": an API key is one word of printable ASCII characters, and so is a token");
    }

    /** Makes the next {@link #readIfDue} read the file. */
    void expire() {
        isDue = true;
    }

    /** The token; empty if the file was read a moment ago, or cannot be read. */
    Optional<String> readIfDue(long nowNanos) {
        if (!isDue && nowNanos - readNanos < READ_PAUSE_NANOS) return Optional.empty();
        isDue = false;
        readNanos = nowNanos;
        try {
            String token = read(file);
            isFailing = false;
            return Optional.of(token);
        } catch (IllegalArgumentException bad) {
            if (!isFailing) Log.warn("The client goes on with its last token: " + bad.getMessage());
            isFailing = true;
            return Optional.empty();
        }
    }
}
