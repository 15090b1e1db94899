package io.quorate.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How a client proves who its user is: by a password or by an API key. A client with a user's
 * certificate needs neither. Immutable. No message and no {@code toString} shows the secret.
 */
public final class Credentials {

    /** The limit of the members on a password. An API key is shorter. */
    private static final int SECRET_BYTES_MAX = 1_024;

    /** What a header can carry. */
    private static final Pattern API_KEY = Pattern.compile("[!-~]+");

    private final Optional<String> user;
    private final String secret;

    private Credentials(Optional<String> user, String secret) {
        this.user = user;
        this.secret = secret;
    }

    /**
     * A password. The client signs in at its first call, and again before its token expires.
     *
     * @throws IllegalArgumentException if the name or the password is empty, or that is too long
     */
    public static Credentials password(String user, String password) {
        if (user.isEmpty()) throw new IllegalArgumentException("the name of a user is not empty");
        checkSize("a password", Bytes.utf8(password).size());
        return new Credentials(Optional.of(user), password);
    }

    /**
     * The password in a file of UTF-8, which is read now. A final line end is not part of it.
     *
     * @throws IllegalArgumentException if the file cannot be read, or holds no password
     */
    public static Credentials passwordFile(String user, Path file) {
        return password(user, read(file));
    }

    /**
     * An API key, as {@link Users#createKey} gave it.
     *
     * @throws IllegalArgumentException if the text cannot be one
     */
    public static Credentials apiKey(String key) {
        return apiKey("", key);
    }

    /**
     * The API key in a file, which is read now. A final line end is not part of it.
     *
     * @throws IllegalArgumentException if the file cannot be read, or holds no API key
     */
    public static Credentials apiKeyFile(Path file) {
        return apiKey(file + ": ", read(file));
    }

    private static Credentials apiKey(String source, String key) {
        checkSize("an API key", key.length());
        if (!API_KEY.matcher(key).matches()) {
            throw new IllegalArgumentException(
                    source + "an API key is one word of printable ASCII characters");
        }
        return new Credentials(Optional.empty(), key);
    }

    private static String read(Path file) {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(SECRET_BYTES_MAX + "\r\n".length() + 1);
        } catch (IOException failed) {
            throw new IllegalArgumentException(file + ": " + cause(failed), failed);
        }
        String secret =
                Bytes.wrap(bytes)
                        .text()
                        .orElseThrow(() -> new IllegalArgumentException(file + " is not UTF-8"))
                        .replaceFirst("\r?\n\\z", "");
        checkSize(file + ": a secret", Bytes.utf8(secret).size());
        return secret;
    }

    private static String cause(IOException failed) {
        if (failed instanceof NoSuchFileException) return "there is no such file";
        return failed instanceof AccessDeniedException ? "permission denied" : failed.getMessage();
    }

    private static void checkSize(String what, int bytes) {
        if (bytes > 0 && bytes <= SECRET_BYTES_MAX) return;
        throw new IllegalArgumentException(what + " has 1 to " + SECRET_BYTES_MAX + " bytes");
    }

    /** Whose password it is. Empty for an API key. */
    Optional<String> user() {
        return user;
    }

    String secret() {
        return secret;
    }

    @Override
    public String toString() {
        return user.map(name -> "the password of " + name).orElse("an API key");
    }
}
