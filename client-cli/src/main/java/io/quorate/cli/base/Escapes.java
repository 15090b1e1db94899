package io.quorate.cli.base;

import java.util.HexFormat;

/** Decodes backslash escapes in quoted text: of a quote, a backslash, n, r, t and xNN. */
public final class Escapes {

    /** Thrown for an invalid escape sequence. */
    public static final class Unknown extends Exception {
        private static final long serialVersionUID = 1;

        private Unknown(String message) {
            super(message);
        }
    }

    /** What an escape stands for, and the index of the first character after the escape. */
    public record Read(String text, int end) {}

    private Escapes() {}

    /** Reads an escape. {@code at} is the index after the backslash. */
    public static Read read(String text, int at) throws Unknown {
        char c = at < text.length() ? text.charAt(at) : ' ';
        return switch (c) {
            case '"', '\'', '\\' -> new Read(String.valueOf(c), at + 1);
            case 'n' -> new Read("\n", at + 1);
            case 'r' -> new Read("\r", at + 1);
            case 't' -> new Read("\t", at + 1);
            case 'x' -> hexadecimal(text, at + 1);
            default -> throw new Unknown("unknown escape \\" + c);
        };
    }

    private static Read hexadecimal(String text, int at) throws Unknown {
        int end = at + 2;
        try {
            int value = HexFormat.fromHexDigits(text, at, end);
            return new Read(Arguments.string(new byte[] {(byte) value}), end);
        } catch (IllegalArgumentException | IndexOutOfBoundsException none) {
            throw new Unknown("\\x is not followed by two hexadecimal digits");
        }
    }
}
