package io.quorate.cli.lock;

import io.quorate.cli.base.Arguments;

import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts a process and passes its arguments byte for byte, whatever the locale. Java would encode
 * them in the locale's charset, and replace unsupported characters with question marks. Without
 * {@code LANG}, as in containers and cron jobs, that charset is ASCII.
 */
final class ByteExactCommandLine {

    /** The system property that holds the locale's charset. */
    private static final String CHARSET_PROPERTY = "native.encoding";

    /**
     * A shell script that decodes each argument from octal escapes, and execs the command. Command
     * substitution in sh drops trailing newlines. To keep them, the script appends an x to each
     * argument before decoding, and removes the x afterwards.
     */
    private static final String SCRIPT =
            "for QUORATE_WORD do shift; QUORATE_WORD=$(printf %bx \"$QUORATE_WORD\");"
                    + " set -- \"$@\" \"${QUORATE_WORD%x}\"; done; exec \"$@\"";

    private ByteExactCommandLine() {}

    /**
     * Returns a command line that passes {@code words} to a process byte for byte. If the locale's
     * charset can encode all words, they are returned unchanged. Otherwise the result is a shell
     * command that receives the words as octal escapes, decodes them and runs them.
     */
    static List<String> of(List<String> words) {
        Charset charset = Charset.forName(System.getProperty(CHARSET_PROPERTY));
        if (words.stream().allMatch(word -> charset.newEncoder().canEncode(word))) return words;
        var command = new ArrayList<>(List.of("sh", "-c", SCRIPT, "sh"));
        for (String word : words) command.add(octal(Arguments.bytes(word)));
        return command;
    }

    private static String octal(byte[] bytes) {
        var text = new StringBuilder();
        for (byte b : bytes) text.append("\\0%03o".formatted(b & 0xFF));
        return text.toString();
    }
}
