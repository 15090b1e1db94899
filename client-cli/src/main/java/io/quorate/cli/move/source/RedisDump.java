package io.quorate.cli.move.source;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;

import io.quorate.client.Bytes;

import java.io.IOException;
import java.util.Optional;

/**
 * Reads keys and values from the JSON output of redis-cli. Two forms are accepted:
 *
 * <ul>
 *   <li>An object that maps keys to values, as HGETALL returns.
 *   <li>A list of rows {@code [key, value]} or {@code [key, value, PTTL]}, as a script can return.
 *       PTTL is the key's remaining time to live in milliseconds.
 * </ul>
 */
record RedisDump(JsonParser json, Entry.Sink sink) {

    /** What Redis's PTTL command returns for a key that never expires. */
    private static final long PTTL_ENDLESS = -1;

    /** What PTTL returns for a key that does not exist. */
    private static final long PTTL_GONE = -2;

    /** Reads all JSON from the parser's current token on, and sends each key to the sink. */
    void read() throws IOException {
        do {
            if (json.isExpectedStartObjectToken()) {
                while (json.nextToken() != JsonToken.END_OBJECT) pair();
            } else {
                expect(JsonToken.START_ARRAY);
                while (json.nextToken() != JsonToken.END_ARRAY) row();
            }
        } while (json.nextToken() != null);
    }

    private void pair() throws IOException {
        Bytes key = RawBytesDecoder.of(json, json.currentName());
        json.nextToken();
        sink.accept(new Entry(key, value(), KeyTtl.ENDLESS));
    }

    private void row() throws IOException {
        if (json.hasToken(JsonToken.VALUE_STRING)) {
            throw new JsonParseException(
                    json,
                    "a flat list may be keys alone, or keys and values in turn; dump a hash with"
                            + " 'redis-cli -3 --json hgetall NAME'");
        }
        expect(JsonToken.START_ARRAY);
        json.nextToken();
        expect(JsonToken.VALUE_STRING);
        Bytes key = RawBytesDecoder.of(json, json.getText());
        Optional<Bytes> value = nextValue();
        KeyTtl keyTtl = KeyTtl.ENDLESS;
        if (json.nextToken() == JsonToken.VALUE_NUMBER_INT) {
            long pttl = json.getLongValue();
            if (pttl < PTTL_GONE) throw unexpected();
            if (pttl != PTTL_ENDLESS) keyTtl = new KeyTtl.Left(Math.max(0, pttl), "");
            json.nextToken();
        }
        expect(JsonToken.END_ARRAY);
        sink.accept(new Entry(key, value, keyTtl));
    }

    /**
     * Reads a row's value. Redis writes a missing value as null or as false, depending on its
     * protocol version.
     */
    private Optional<Bytes> nextValue() throws IOException {
        JsonToken token = json.nextToken();
        if (token == JsonToken.END_ARRAY) throw unexpected();
        return token.isBoolean() ? Optional.empty() : value();
    }

    private Optional<Bytes> value() throws IOException {
        Optional<String> text = JsonInput.scalar(json);
        if (text.isEmpty()) return Optional.empty();
        return Optional.of(RawBytesDecoder.of(json, text.get()));
    }

    private void expect(JsonToken token) throws JsonParseException {
        if (!json.hasToken(token)) throw unexpected();
    }

    private JsonParseException unexpected() {
        return new JsonParseException(
                json,
                "expected an object of keys and values, or a list of rows [key, value, PTTL]");
    }
}
