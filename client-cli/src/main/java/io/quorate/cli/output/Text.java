package io.quorate.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Bytes;

import java.util.Locale;

/** Formats keys, values and names as text that stays on one line. */
public final class Text {

    private Text() {}

    /**
     * Formats bytes as printable text. Control characters, backslashes and bytes that are not UTF-8
     * become {@code \xNN}. So two different byte strings never look the same, and the output cannot
     * garble a terminal.
     */
    public static String escaped(Bytes bytes) {
        return bytes.text().map(Text::escapedText).orElseGet(() -> escapedBytes(bytes));
    }

    /** A key and its value as one line, both escaped, with a tab between them. */
    public static String pair(Bytes key, Bytes value) {
        return escaped(key) + "\t" + escaped(value);
    }

    /** The name of an enum constant as kvctl prints it. */
    public static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Quotes bytes as a single command-line argument, valid in bash and in 'kvctl shell'. */
    public static String word(Bytes bytes) {
        String text = escaped(bytes);
        if (text.matches("[\\w./:,=+-]+")) return text;
        if (text.matches("[^\"$`!\\\\]*")) return '"' + text + '"';
        return "$'" + text.replace("'", "\\x27") + "'";
    }

    /** The text as one word of a POSIX shell, in quotes if it needs them. */
    public static String shellWord(String text) {
        return text.matches("[\\w./:,@%+-][\\w./:,@%+=-]*")
                ? text
                : "'" + text.replace("'", "'\\''") + "'";
    }

    private static String escapedText(String text) {
        var line = new StringBuilder(text.length());
        for (int c : text.codePoints().toArray()) {
            if (!Character.isISOControl(c) && c != '\\' && !isFormat(c)) line.appendCodePoint(c);
            else for (byte b : Character.toString(c).getBytes(UTF_8)) appendEscaped(line, b);
        }
        return line.toString();
    }

    private static boolean isFormat(int c) {
        int type = Character.getType(c);
        return type == Character.FORMAT
                || type == Character.LINE_SEPARATOR
                || type == Character.PARAGRAPH_SEPARATOR;
    }

    private static void appendEscaped(StringBuilder line, byte b) {
        line.append(String.format(Locale.ROOT, "\\x%02x", b & 0xFF));
    }

    private static String escapedBytes(Bytes bytes) {
        var line = new StringBuilder();
        for (byte b : bytes.toArray()) {
            if (b >= ' ' && b < 127 && b != '\\') line.append((char) b);
            else appendEscaped(line, b);
        }
        return line.toString();
    }

    public static String size(long bytes) {
        return String.format(Locale.ROOT, "%.1f MiB", bytes / 1024.0 / 1024.0);
    }
}
