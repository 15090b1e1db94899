package io.quorate.cli.move;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;

import io.quorate.client.Bytes;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/** Opens JSON as people save it: in UTF-8 or UTF-16, with a byte order mark, or in gzip. */
final class JsonInput {

    /** Holds the longest value even if each of its bytes is an escape, and bounds the memory. */
    static final int STRING_CHARS_MAX = 16 << 20;

    private static final int BUFFER_BYTES = 1 << 16;

    private static final JsonFactory PARSERS =
            new JsonFactoryBuilder()
                    // A dump of Redis may have millions of names.
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxStringLength(STRING_CHARS_MAX)
                                    .maxNameLength(STRING_CHARS_MAX)
                                    .build())
                    .build();

    private JsonInput() {}

    /** The parser throws a {@link CharacterCodingException} where the bytes are not text. */
    static JsonParser of(InputStream saved, Format format) throws IOException {
        var in = new BufferedInputStream(saved, BUFFER_BYTES);
        if (head(in).startsWith("1f8b")) {
            in = new BufferedInputStream(new GZIPInputStream(in, BUFFER_BYTES), BUFFER_BYTES);
        }
        String head = head(in);
        if (head.equals("efbbbf")) in.skipNBytes(3);
        Charset charset = charset(head);
        boolean isRaw = format == Format.REDIS && charset.equals(UTF_8);
        var decoder = isRaw ? new RawBytes() : charset.newDecoder();
        return PARSERS.createParser(new InputStreamReader(in, decoder));
    }

    static JsonParser of(String text) throws IOException {
        return PARSERS.createParser(text);
    }

    /** JSON begins with an ASCII character, so a zero byte shows UTF-16 without a mark. */
    private static Charset charset(String head) {
        if (head.matches("(fffe|feff|00).*")) return UTF_16;
        return head.startsWith("00", 2) ? UTF_16LE : UTF_8;
    }

    /** The first three bytes in hexadecimal. They stay in the stream. */
    private static String head(BufferedInputStream in) throws IOException {
        in.mark(3);
        byte[] head = in.readNBytes(3);
        in.reset();
        return HexFormat.of().formatHex(head);
    }

    /** The bytes of a string. Java would put a question mark for half a surrogate pair. */
    static Bytes utf8(JsonParser json, String text) throws JsonParseException {
        byte[] bytes = text.getBytes(UTF_8);
        if (new String(bytes, UTF_8).equals(text)) return Bytes.wrap(bytes);
        throw new JsonParseException(json, "a string has half of a surrogate pair");
    }

    /** Reads the current value: the text of a string, a number or a boolean, else nothing. */
    static Optional<String> scalar(JsonParser json) throws IOException {
        JsonToken token = json.currentToken();
        json.skipChildren();
        boolean isText = token.isScalarValue() && token != JsonToken.VALUE_NULL;
        return isText ? Optional.of(json.getText()) : Optional.empty();
    }
}
