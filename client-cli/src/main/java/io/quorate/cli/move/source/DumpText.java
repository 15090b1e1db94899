package io.quorate.cli.move.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/** Decodes a dump's text: UTF-8 or UTF-16, with or without a byte order mark or gzip. */
final class DumpText {

    private static final int BUFFER_BYTES = 1 << 16;

    private final BufferedInputStream in;
    private final String magic;
    private final Charset charset;

    DumpText(InputStream saved) throws IOException {
        var plain = new BufferedInputStream(saved, BUFFER_BYTES);
        boolean isGzip = new String(peek(plain, 2), ISO_8859_1).equals("\037\213");
        InputStream unzipped = isGzip ? new GZIPInputStream(plain, BUFFER_BYTES) : plain;
        in = new BufferedInputStream(unzipped, BUFFER_BYTES);
        magic = new String(peek(in, UnsupportedFormat.HEAD_BYTES), ISO_8859_1);
        if (magic.startsWith("\357\273\277")) in.skipNBytes(3);
        charset = charset(magic);
    }

    /**
     * If the file is in a known but unsupported format, such as an etcd snapshot, returns the
     * format's name and advice on how to import the data. Otherwise empty.
     */
    Optional<String> otherFormat() {
        return UnsupportedFormat.describe(magic);
    }

    /** Peeks at the beginning of the text to detect its format, without consuming it. */
    String head() throws IOException {
        return new String(peek(in, BUFFER_BYTES), charset);
    }

    /** Opens a reader that throws {@link CharacterCodingException} on undecodable bytes. */
    Reader reader(DumpFormat format) {
        boolean isRaw = format == DumpFormat.REDIS && charset.equals(UTF_8);
        return new InputStreamReader(in, isRaw ? new RawBytesDecoder() : charset.newDecoder());
    }

    /** Detects UTF-16 by its byte order mark, or by a zero byte in the first (ASCII) character. */
    private static Charset charset(String magic) {
        if (magic.matches("(?s)(\\xFF\\xFE|\\xFE\\xFF|\\x00).*")) return UTF_16;
        return magic.startsWith("\0", 1) ? UTF_16LE : UTF_8;
    }

    private static byte[] peek(BufferedInputStream in, int bytes) throws IOException {
        in.mark(bytes);
        byte[] head = in.readNBytes(bytes);
        in.reset();
        return head;
    }
}
