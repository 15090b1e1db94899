package io.quorate.cli.shell;

import io.quorate.cli.base.Arguments;
import io.quorate.cli.base.ByteOrderMark;
import io.quorate.cli.base.Interruption;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Reads shell commands from standard input. Ctrl-C cancels the running command and skips the
 * remaining commands.
 */
final class ShellScript implements Shell.Lines {

    /** The charset that maps each byte to one character, so that no byte is lost. */
    private static final Charset EACH_BYTE = StandardCharsets.ISO_8859_1;

    private final BufferedReader in;
    private final Interruption interruption;
    private int line;

    ShellScript(InputStream in, Interruption interruption) {
        this.in = new BufferedReader(new InputStreamReader(in, EACH_BYTE));
        this.interruption = interruption;
    }

    @Override
    public Optional<String> next() throws IOException {
        if (interruption.isInterrupted()) return Optional.empty();
        String next = in.readLine();
        // Check again: the script may have been interrupted while it waited for the line.
        if (next == null || interruption.isInterrupted()) return Optional.empty();
        byte[] bytes = next.getBytes(EACH_BYTE);
        return Optional.of(Arguments.string(line++ == 0 ? ByteOrderMark.strip(bytes) : bytes));
    }

    /** The number of the last line that was read, from 1. */
    int line() {
        return line;
    }

    @Override
    public Interruption interruption() {
        return interruption;
    }
}
