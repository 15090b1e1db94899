package io.quorate.cli.base;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The arguments of the process, byte for byte, whatever the locale. The JVM loses bytes that the
 * locale cannot decode, so this class reads the original bytes from Linux's {@code /proc}. A byte
 * that is not part of valid UTF-8 becomes a lone surrogate in the string: U+DC00 plus the byte.
 */
public final class Arguments {

    private static final char ESCAPE = '\uDC00';

    private Arguments() {}

    /**
     * The arguments of {@code main} with their original bytes, which the JVM's decoding may have
     * lost. Returns {@code args} unchanged if the operating system does not expose those bytes.
     */
    public static String[] exact(String[] args) {
        boolean ascii = true;
        for (String arg : args) ascii &= arg.chars().allMatch(c -> c < 128);
        return ascii ? args : exact(args, Path.of("/proc/self/cmdline"));
    }

    static String[] exact(String[] args, Path commandLine) {
        try {
            // Each argument ends with a zero byte, so the split leaves an empty last part.
            String[] parts = Files.readString(commandLine, ISO_8859_1).split("\0", -1);
            int words = parts.length - 1;
            if (words < args.length) return args;
            return Arrays.stream(parts, words - args.length, words)
                    .map(word -> string(word.getBytes(ISO_8859_1)))
                    .toArray(String[]::new);
        } catch (IOException notThere) {
            return args;
        }
    }

    /** Decodes UTF-8 without loss: each invalid byte becomes a lone surrogate. */
    public static String string(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        while (true) {
            CoderResult result = decoder.decode(in, out, true);
            if (!result.isError()) break;
            for (int i = 0; i < result.length(); i++) out.put((char) (ESCAPE + (in.get() & 0xFF)));
        }
        return out.flip().toString();
    }

    /** Encodes an argument as UTF-8. A lone surrogate becomes the raw byte that it stands for. */
    public static byte[] bytes(String string) {
        var bytes = new ByteArrayOutputStream(string.length());
        for (int i = 0; i < string.length(); ) {
            int c = string.codePointAt(i);
            i += Character.charCount(c);
            if (c >= ESCAPE && c <= ESCAPE + 0xFF) bytes.write(c - ESCAPE);
            else bytes.writeBytes(Character.toString(c).getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }
}
