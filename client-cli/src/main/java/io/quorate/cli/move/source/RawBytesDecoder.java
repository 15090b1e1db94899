package io.quorate.cli.move.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;

import io.quorate.client.Bytes;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.regex.Pattern;

/**
 * Decodes the JSON of redis-cli, which contains binary values unescaped and so may not be valid
 * UTF-8. Each invalid byte becomes a lone surrogate, from which the byte can be recovered, as with
 * Python's "surrogateescape".
 */
final class RawBytesDecoder extends CharsetDecoder {

    private static final int CARRIER = 0xDC00;

    /**
     * Matches a lone surrogate char, which this decoder produces for a byte that is not valid
     * UTF-8. Valid surrogate pairs do not match.
     */
    private static final Pattern CARRIED = Pattern.compile("[\\x{DC80}-\\x{DCFF}]");

    private final CharsetDecoder strict = UTF_8.newDecoder();

    RawBytesDecoder() {
        super(UTF_8, 1, 1);
    }

    @Override
    protected CoderResult decodeLoop(ByteBuffer in, CharBuffer out) {
        while (true) {
            CoderResult result = strict.decode(in, out, false);
            if (!result.isError()) return result;
            if (!out.hasRemaining()) return CoderResult.OVERFLOW;
            out.put((char) (CARRIER + Byte.toUnsignedInt(in.get())));
        }
    }

    /** Turns a string that this decoder produced back into its original bytes. */
    static Bytes of(JsonParser json, String text) throws JsonParseException {
        var bytes = new ByteArrayOutputStream(text.length());
        int from = 0;
        for (var carried = CARRIED.matcher(text); carried.find(); from = carried.end()) {
            bytes.writeBytes(JsonInput.utf8(json, text.substring(from, carried.start())).toArray());
            bytes.write(text.charAt(carried.start()) - CARRIER);
        }
        bytes.writeBytes(JsonInput.utf8(json, text.substring(from)).toArray());
        return Bytes.wrap(bytes.toByteArray());
    }
}
