package io.quorate.api.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;

import io.netty.handler.codec.http.QueryStringDecoder;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The path and query of a request, decoded as ISO-8859-1, so that each byte becomes one character.
 * Methods throw {@link HttpRefusal} for invalid input.
 */
final class Parameters {

    private static final int COUNT_MAX = 32;

    private final String path;
    private final Map<String, List<String>> unread;

    Parameters(String uri) {
        var decoder = new QueryStringDecoder(uri, ISO_8859_1, true, COUNT_MAX, true);
        try {
            path = decoder.path();
            unread = new LinkedHashMap<>(decoder.parameters());
        } catch (IllegalArgumentException malformed) {
            throw HttpRefusal.invalid("a % in the URL is not followed by two hexadecimal digits");
        }
    }

    String path() {
        return path;
    }

    static ByteString bytes(String text) {
        return ByteString.copyFrom(text, ISO_8859_1);
    }

    Optional<String> text(String name) {
        List<String> values = unread.remove(name);
        if (values == null) return Optional.empty();
        if (values.size() > 1)
            throw HttpRefusal.invalid("the parameter " + name + " is given twice");
        return Optional.of(values.getFirst());
    }

    Optional<ByteString> key(String name) {
        return text(name).map(Parameters::bytes);
    }

    Optional<Long> number(String name) {
        return text(name).map(text -> number(name, text));
    }

    static long number(String name, String text) {
        if (!text.matches("[0-9]{1,18}")) throw HttpRefusal.invalid(name + " is no number");
        return Long.parseLong(text);
    }

    <T> Optional<T> choice(String name, Map<String, T> choices) {
        Optional<String> text = text(name);
        if (text.isEmpty() || choices.containsKey(text.get())) return text.map(choices::get);
        throw HttpRefusal.invalid(name + " is one of " + new TreeSet<>(choices.keySet()));
    }

    /** Rejects parameters that no handler asked for, so that a typo is not silently ignored. */
    void refuseRest() {
        if (!unread.isEmpty())
            throw HttpRefusal.invalid(
                    "this request has no parameter " + String.join(", ", unread.keySet()));
    }
}
