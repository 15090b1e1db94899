package io.quorate.cli.base;

import java.io.IOException;
import java.util.Arrays;

/** Strips the byte order mark that some editors put at the start of a text file. */
public final class ByteOrderMark {

    private static final byte[] MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

    private ByteOrderMark() {}

    /**
     * Drops the byte order mark that Windows' Notepad writes at the start of UTF-8 text. The
     * argument must hold at least the text's first line. Throws if the text is UTF-16.
     */
    public static byte[] strip(byte[] text) throws IOException {
        return strip("standard input", text);
    }

    /** Drops the byte order mark from a file's text. The file's name is for the error message. */
    public static byte[] strip(String name, byte[] text) throws IOException {
        if (text.length < 2) return text;
        boolean isMarked = (text[0] & 0xFF) + (text[1] & 0xFF) == 0xFF + 0xFE;
        if (isMarked || text[0] == 0 || text[1] == 0) {
            throw new IOException(name + " is UTF-16; save it as UTF-8");
        }
        boolean begins = text.length >= 3 && Arrays.equals(text, 0, 3, MARK, 0, 3);
        return begins ? Arrays.copyOfRange(text, 3, text.length) : text;
    }
}
