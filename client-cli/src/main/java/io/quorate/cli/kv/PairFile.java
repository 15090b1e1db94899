package io.quorate.cli.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.cli.base.Arguments;
import io.quorate.cli.base.ByteOrderMark;
import io.quorate.cli.base.Escapes;
import io.quorate.client.Bytes;
import io.quorate.client.Limits;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The input file of {@code kvctl put --file}. Each line has a key, a tab and a value. Special
 * characters are escaped as described in {@link Escapes}.
 *
 * @param text the file's content, with one character for each byte (ISO 8859-1)
 */
record PairFile(String text) {

    /** The file's size limit. The file is kept in memory, to check it before the first put. */
    private static final int BYTES_MAX = 64 << 20;

    /**
     * Reads and checks all key-value pairs. Throws {@code IllegalArgumentException} if a line is
     * invalid or the input is too large.
     *
     * @param name what error messages call the input
     */
    static PairFile read(String name, InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) {
            throw new IllegalArgumentException(name + " has more than 64 MiB; split it");
        }
        var file = new PairFile(new String(ByteOrderMark.strip(name, bytes), ISO_8859_1));
        file.forEach((_, _) -> {});
        return file;
    }

    /** Calls the consumer with each key and its value, in the order of the lines. */
    void forEach(BiConsumer<Bytes, Bytes> pairs) {
        Iterator<String> lines = text.lines().iterator();
        for (int number = 1; lines.hasNext(); number++) {
            String line = lines.next();
            if (line.isEmpty()) continue;
            int tab = line.indexOf('\t');
            if (tab < 0) throw wrong(number, whyNoPair(line));
            Bytes key = unescaped(number, line.substring(0, tab));
            Bytes value = unescaped(number, line.substring(tab + 1));
            if (key.isEmpty() || key.size() > Limits.KEY_BYTES_MAX) {
                throw wrong(number, "a key has 1 to " + Limits.KEY_BYTES_MAX + " bytes");
            }
            if (value.size() > Limits.VALUE_BYTES_MAX) {
                throw wrong(number, "a value has at most " + Limits.VALUE_BYTES_MAX + " bytes");
            }
            pairs.accept(key, value);
        }
    }

    /** Warnings about valid but probably unintended lines. Each kind is reported only once. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        var unseen = EnumSet.allOf(PairWarning.class);
        Iterator<String> lines = text.lines().iterator();
        for (int number = 1; lines.hasNext(); number++) {
            String line = lines.next();
            for (PairWarning warning : PairWarning.values()) {
                if (warning.appliesTo(line) && unseen.remove(warning)) {
                    warnings.add("line " + number + ": " + warning.message());
                }
            }
        }
        return warnings;
    }

    private static String whyNoPair(String line) {
        if (line.isBlank()) return "it has only spaces; remove them";
        String hint = line.contains(",") || line.contains(";") ? " ('kvctl import' reads CSV)" : "";
        return "a tab must stand between the key and the value" + hint;
    }

    private static Bytes unescaped(int line, String field) {
        var bytes = new ByteArrayOutputStream(field.length());
        for (int at = 0; at < field.length(); ) {
            char c = field.charAt(at++);
            if (c != '\\') {
                bytes.write(c);
                continue;
            }
            Escapes.Read escape = Escapes.read(field, at, why -> wrong(line, why));
            bytes.writeBytes(Arguments.bytes(escape.text()));
            at = escape.end();
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    private static IllegalArgumentException wrong(int line, String why) {
        return new IllegalArgumentException("line " + line + ": " + why);
    }
}
