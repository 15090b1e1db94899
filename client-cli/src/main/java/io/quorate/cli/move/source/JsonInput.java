package io.quorate.cli.move.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;

import io.quorate.client.Bytes;

import java.io.IOException;
import java.io.Reader;
import java.util.Optional;

/** Creates JSON parsers that limit their memory use. */
public final class JsonInput {

    /** The longest JSON string. It fits the largest value even if each byte is escaped. */
    static final int STRING_CHARS_MAX = 16 << 20;

    private static final JsonFactory PARSERS =
            new JsonFactoryBuilder()
                    // Do not cache field names: a Redis dump may have millions of distinct ones.
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxStringLength(STRING_CHARS_MAX)
                                    .maxNameLength(STRING_CHARS_MAX)
                                    .build())
                    .build();

    private JsonInput() {}

    public static JsonParser of(Reader text) throws IOException {
        return PARSERS.createParser(text);
    }

    /** Encodes a string as UTF-8. Rejects a lone surrogate, which Java would replace by '?'. */
    static Bytes utf8(JsonParser json, String text) throws JsonParseException {
        byte[] bytes = text.getBytes(UTF_8);
        if (new String(bytes, UTF_8).equals(text)) return Bytes.wrap(bytes);
        throw new JsonParseException(json, "a string has half of a surrogate pair");
    }

    /**
     * Reads the current string, number or boolean as text. Skips a null, an object or an array, and
     * returns empty.
     */
    static Optional<String> scalar(JsonParser json) throws IOException {
        JsonToken token = json.currentToken();
        json.skipChildren();
        boolean isText = token.isScalarValue() && token != JsonToken.VALUE_NULL;
        return isText ? Optional.of(json.getText()) : Optional.empty();
    }
}
