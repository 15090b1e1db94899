package io.quorate.verify;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.OptionalInt;

/**
 * Reads a {@linkplain HistoryText history's text} and drops a truncated last line, which could
 * parse as a different response or end inside a character. The caller closes the source.
 */
public final class WholeLines extends InputStream {

    private final InputStream source;
    private final ByteArrayOutputStream unfinished = new ByteArrayOutputStream();
    private ByteArrayInputStream line = new ByteArrayInputStream(new byte[0]);
    private int lines;

    /** Wraps a UTF-8 stream, and omits its last line if that does not end in a newline. */
    public WholeLines(InputStream source) {
        this.source = new BufferedInputStream(source);
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? line.read() : -1;
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        if (length == 0) return 0;
        return hasMore() ? line.read(into, from, length) : -1;
    }

    private boolean hasMore() throws IOException {
        while (line.available() == 0) {
            int next = source.read();
            if (next < 0) return false;
            unfinished.write(next);
            if (next != '\n') continue;
            line = new ByteArrayInputStream(unfinished.toByteArray());
            unfinished.reset();
            lines++;
        }
        return true;
    }

    /** The number (from 1) of the truncated last line, if one was dropped. Call it at the end. */
    public OptionalInt leftOut() {
        return unfinished.size() == 0 ? OptionalInt.empty() : OptionalInt.of(lines + 1);
    }
}
