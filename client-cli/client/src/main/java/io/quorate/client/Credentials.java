package io.quorate.client;

import io.quorate.client.internal.call.TokenFile;
import io.quorate.client.internal.net.ClientSettings.Login;
import io.quorate.wire.AuthorizationHeader;
import io.quorate.wire.SecretFile;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How a client proves who its user is: by a password, an API key or a token. A client with a user's
 * certificate needs none. Immutable. No message and no {@code toString} shows the secret.
 */
public final class Credentials {

    /** The longest password that the servers accept. An API key is shorter. */
    private static final int SECRET_BYTES_MAX = 1_024;

    final Login login;

    private Credentials(Optional<String> user, String secret) {
        this.login = new Login(user, secret, Optional.empty());
    }

    /** A pipe can be read only once. */
    private Credentials(Path tokenFile) {
        this.login =
                new Login(
                        Optional.empty(),
                        TokenFile.read(tokenFile),
                        Optional.of(tokenFile).filter(Files::isRegularFile));
    }

    /**
     * A password. The client signs in at its first call, and again before its token expires.
     *
     * @throws IllegalArgumentException if the name or the password is empty, or the password is too
     *     long
     */
    public static Credentials password(String user, String password) {
        if (user.isEmpty()) throw new IllegalArgumentException("the name of a user is not empty");
        checkSize("a password", Bytes.utf8(password).size(), SECRET_BYTES_MAX);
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
     * An API key, as returned by {@link Users#createKey}, or the token of an identity provider.
     *
     * @throws IllegalArgumentException if the text is not a well-formed API key
     */
    public static Credentials apiKey(String key) {
        return apiKey("", key);
    }

    /**
     * The API key in a file, which is read now. White space around it is not part of it.
     *
     * @throws IllegalArgumentException if the file cannot be read, or holds no API key
     */
    public static Credentials apiKeyFile(Path file) {
        return apiKey(file + ": ", read(file).strip());
    }

    /**
     * The token of an identity provider, or an API key, in a file. The file is read now, and again
     * when the client uses it after a second. While it cannot be read, the last token stays in use.
     *
     * @throws IllegalArgumentException if the file cannot be read now, or holds no token
     */
    public static Credentials tokenFile(Path file) {
        return new Credentials(file);
    }

    private static Credentials apiKey(String source, String key) {
        checkSize("an API key", key.length(), AuthorizationHeader.TOKEN_BYTES_MAX);
        if (!AuthorizationHeader.canCarry(key)) {
            throw new IllegalArgumentException(
                    source + "an API key is one word of printable ASCII characters");
        }
        return new Credentials(Optional.empty(), key);
    }

    private static String read(Path file) {
        return SecretFile.read(file, "a secret", SECRET_BYTES_MAX);
    }

    private static void checkSize(String what, int bytes, int bytesMax) {
        if (bytes > 0 && bytes <= bytesMax) return;
        throw new IllegalArgumentException(what + " has 1 to " + bytesMax + " bytes");
    }

    @Override
    public String toString() {
        return login.toString();
    }
}
