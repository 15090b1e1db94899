package io.quorate.auth;

import io.quorate.core.Bytes;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;

import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** Makes and hashes passwords and API keys, with the JDK's algorithms. Any thread may call this. */
public final class Secrets {

    static final String API_KEY_PREFIX = "qk_";

    private static final int PASSWORD_BYTES_MAX = 1_024;

    /**
     * The algorithm for password hashes. Each stored hash includes the algorithm's name and the
     * number of rounds, so that both can be changed later.
     */
    private static final String METHOD = "pbkdf2-sha256";

    private static final int SALT_BYTES = 16;
    private static final int KEY_BYTES = 32;

    private Secrets() {}

    public static Optional<String> whyInvalidPassword(String password) {
        int bytes = password.getBytes(StandardCharsets.UTF_8).length;
        return bytes == 0 || bytes > PASSWORD_BYTES_MAX
                ? Optional.of("a password has 1 to " + PASSWORD_BYTES_MAX + " bytes")
                : Optional.empty();
    }

    /** Computes a PBKDF2 hash, which is slow on purpose. */
    public static String hashPassword(String password, int rounds) {
        byte[] salt = random(SALT_BYTES);
        return text(rounds, salt, pbkdf2(password, salt, rounds));
    }

    /**
     * A dummy hash for an unknown user or a user without a password, so that checking it takes as
     * long as checking a real hash.
     */
    static String hashOfNoPassword(int rounds) {
        return text(rounds, new byte[SALT_BYTES], new byte[KEY_BYTES]);
    }

    /** Whether the password matches the stored hash. Computes PBKDF2, which is slow on purpose. */
    public static boolean matches(String password, String hash) {
        String[] parts = hash.split("\\$", -1);
        if (!parts[0].equals(METHOD)) return false;
        Base64.Decoder base64 = Base64.getUrlDecoder();
        return MessageDigest.isEqual(
                base64.decode(parts[3]),
                pbkdf2(password, base64.decode(parts[2]), Integer.parseInt(parts[1])));
    }

    private static String text(int rounds, byte[] salt, byte[] hash) {
        return String.join("$", METHOD, Integer.toString(rounds), base64(salt), base64(hash));
    }

    private static byte[] pbkdf2(String password, byte[] salt, int rounds) {
        var spec = new PBEKeySpec(password.toCharArray(), salt, rounds, KEY_BYTES * Byte.SIZE);
        var algorithm = jdk(() -> SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256"));
        return jdk(() -> algorithm.generateSecret(spec)).getEncoded();
    }

    public static String newApiKey() {
        return API_KEY_PREFIX + base64(random(KEY_BYTES));
    }

    /** Hashes an API key with SHA-256. A fast hash is enough for 256 random bits. */
    public static Bytes hashApiKey(String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        return Bytes.wrap(jdk(() -> MessageDigest.getInstance("SHA-256").digest(bytes)));
    }

    static Bytes hmac(byte[] key, String text) {
        return jdk(() -> {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return Bytes.wrap(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
        });
    }

    static byte[] random(int bytes) {
        byte[] drawn = new byte[bytes];
        new SecureRandom().nextBytes(drawn);
        return drawn;
    }

    static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /**
     * Cryptographic code that uses only standard JDK algorithms, and so is not expected to throw.
     */
    interface Algorithm<T> {
        T run() throws GeneralSecurityException;
    }

    static <T> T jdk(Algorithm<T> algorithm) {
        try {
            return algorithm.run();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("the Java runtime lacks an algorithm", missing);
        }
    }
}
