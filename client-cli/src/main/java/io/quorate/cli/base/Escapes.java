package io.quorate.cli.base;

import java.util.HexFormat;
import java.util.function.Function;

/**
 * Decodes backslash escapes in quoted text. The backslash may be followed by a quote, another
 * backslash, {@code n}, {@code r}, {@code t}, or {@code x} and two hexadecimal digits.
 */
public final class Escapes {

    /** What an escape stands for, and the index of the first character after the escape. */
    public record Read(String text, int end) {}

    private Escapes() {}

    /**
     * Decodes one backslash escape.
     *
     * @param at the index in the text just after the backslash
     * @param error creates the exception to throw for an invalid escape, given the error message
     */
    public static <E extends Exception> Read read(String text, int at, Function<String, E> error)
            throws E {
        char c = at < text.length() ? text.charAt(at) : ' ';
        return switch (c) {
            case '"', '\'', '\\' -> new Read(String.valueOf(c), at + 1);
            case 'n' -> new Read("\n", at + 1);
            case 'r' -> new Read("\r", at + 1);
            case 't' -> new Read("\t", at + 1);
            case 'x' -> hexadecimal(text, at + 1, error);
            default -> throw error.apply("unknown escape \\" + c);
        };
    }

    private static <E extends Exception> Read hexadecimal(
            String text, int at, Function<String, E> error) throws E {
        int end = at + 2;
        try {
            int value = HexFormat.fromHexDigits(text, at, end);
            return new Read(Arguments.string(new byte[] {(byte) value}), end);
        } catch (IllegalArgumentException | IndexOutOfBoundsException none) {
            throw error.apply("\\x is not followed by two hexadecimal digits");
        }
    }
}
