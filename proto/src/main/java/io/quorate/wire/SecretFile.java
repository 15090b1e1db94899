package io.quorate.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a file that holds one password or API key, in UTF-8. Errors never show the secret. */
public final class SecretFile {

    /** The extra bytes allowed around a secret: a byte order mark and a line end. */
    private static final int DRESSING_BYTES_MAX = 5;

    private SecretFile() {}

    /**
     * The secret, without the byte order mark and the line end that editors and {@code echo} add.
     *
     * @param what names the secret in a message, such as "a password"
     * @throws IllegalArgumentException if the file cannot be read, is not UTF-8, or holds nothing
     *     or too much; the message names the file and the cause
     */
    public static String read(Path file, String what, int bytesMax) {
        String secret;
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(bytesMax + DRESSING_BYTES_MAX + 1);
            secret = decode(bytes);
        } catch (CharacterCodingException notText) {
            throw new IllegalArgumentException(file + " is not UTF-8", notText);
        } catch (IOException failed) {
            throw new IllegalArgumentException(file + ": " + FileFailures.reason(failed), failed);
        }
        if (!secret.isEmpty() && secret.getBytes(UTF_8).length <= bytesMax) return secret;
        throw new IllegalArgumentException(file + ": " + what + " has 1 to " + bytesMax + " bytes");
    }

    /**
     * The secret in a file's bytes.
     *
     * @throws CharacterCodingException if they are not UTF-8, or have the zero bytes of UTF-16
     */
    public static String decode(byte[] file) throws CharacterCodingException {
        String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(file)).toString();
        if (text.indexOf('\0') >= 0) throw new CharacterCodingException();
        return text.replaceFirst("\\A\uFEFF", "").replaceFirst("\r?\n\\z", "");
    }
}
