package io.quorate.cli.move.source;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;

import io.quorate.client.Bytes;

import java.io.IOException;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The fields of one JSON object. A field whose value is null counts as absent. Strings, numbers and
 * booleans are kept as text. The contents of nested objects and arrays are dropped.
 */
public final class JsonFields {

    /** The most fields in one object. No supported format has this many. */
    private static final int FIELDS_MAX = 32;

    private static final int NAME_CHARS_SHOWN = 40;

    private static final String OR_REDIS =
            "; for an object of keys and values, give --format redis";

    private final JsonParser json;
    private final Map<String, Optional<String>> texts = new LinkedHashMap<>();
    private final Set<String> nulls = new HashSet<>();
    private long chars;

    JsonFields(JsonParser json) {
        this.json = json;
    }

    /** Reads a whole object. The parser's current token must be the object's opening brace. */
    public static JsonFields read(JsonParser json) throws IOException {
        var fields = new JsonFields(json);
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            json.nextToken();
            fields.readField();
        }
        return fields;
    }

    /** Reads one field. The parser's current token must be the field's value. */
    void readField() throws IOException {
        String name = json.currentName();
        if (json.hasToken(JsonToken.VALUE_NULL)) {
            if (nulls.size() < FIELDS_MAX) nulls.add(shortened(name));
            return;
        }
        Optional<String> text = JsonInput.scalar(json);
        chars += name.length() + text.orElse("").length();
        if (texts.size() == FIELDS_MAX || chars > 2L * JsonInput.STRING_CHARS_MAX) {
            throw error("the object is too large for one key" + OR_REDIS);
        }
        if (texts.put(name, text) != null) throw error(shown(name) + " appears twice");
    }

    public boolean has(String name) {
        return texts.containsKey(name);
    }

    public boolean isTrue(String name) throws JsonParseException {
        return has(name) && text(name).equals("true");
    }

    /** Whether the object has the field, even as null. Used to detect the dump's format. */
    boolean mentions(String name) {
        return has(name) || nulls.contains(name);
    }

    /** Throws for an unknown field: ignoring a field such as "ttl" would import the key wrongly. */
    void allowOnly(List<String> known) throws JsonParseException {
        for (String name : texts.keySet()) {
            if (known.contains(name)) continue;
            String hint = has("key") || has("Key") ? "" : OR_REDIS;
            throw error(shown(name) + " is none of " + String.join(", ", known) + hint);
        }
    }

    public String text(String name) throws JsonParseException {
        if (!has(name)) throw error(shown(name) + " is missing");
        Optional<String> text = texts.get(name);
        if (text.isPresent()) return text.get();
        throw error(shown(name) + " is not a string or a number; jq's tojson makes it one");
    }

    /** The value of a field that must be an integer of 0 or more. */
    public long count(String name) throws JsonParseException {
        String text = number(name);
        if (text.matches("\\d{1,18}")) return Long.parseLong(text);
        throw error(shown(name) + " is not a whole number of 0 or more");
    }

    /**
     * Reads a field that holds a numeric id, and returns the id as text, exactly as written.
     * Returns an empty string if the field is absent or 0.
     */
    String id(String name) throws JsonParseException {
        if (!has(name) || number(name).equals("0")) return "";
        if (text(name).matches("[-+.eE\\d]{1,32}")) return text(name);
        throw error(shown(name) + " is not a number");
    }

    /** A number's text without a trailing ".0", which spreadsheet tools add to integers. */
    private String number(String name) throws JsonParseException {
        String text = text(name);
        return text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
    }

    public Bytes base64(String name) throws JsonParseException {
        try {
            return Bytes.wrap(Base64.getDecoder().decode(text(name)));
        } catch (IllegalArgumentException notBase64) {
            throw error(shown(name) + " is not base64");
        }
    }

    /** Reads bytes from the field NAME as UTF-8 text, or from the field NAME_base64. */
    public Bytes bytes(String name) throws JsonParseException {
        String encoded = name + "_base64";
        if (!has(encoded)) return JsonInput.utf8(json, text(name));
        if (has(name)) throw error("give either " + name + " or " + encoded);
        return base64(encoded);
    }

    public JsonParseException error(String problem) {
        return new JsonParseException(json, problem);
    }

    private static String shown(String name) {
        return "the field '" + shortened(name) + "'";
    }

    /**
     * Truncates a field name for use in an error message, and replaces control characters by '?'.
     */
    static String shortened(String name) {
        return name.substring(0, Math.min(name.length(), NAME_CHARS_SHOWN))
                .replaceAll("\\p{Cc}", "?");
    }
}
