package io.quorate.cli.output;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.json.JsonWriteFeature;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.Groups;
import io.quorate.client.Header;
import io.quorate.client.KeyValue;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Writes one JSON object, field by field, in the order of the calls. A call that would break the
 * nesting throws {@link IllegalStateException}. Creating the first instance loads Jackson, which is
 * slow, so create an instance only if its JSON will be printed.
 */
public final class Json {

    private static final JsonFactory FACTORY =
            new JsonFactoryBuilder()
                    .characterEscapes(new Escapes())
                    .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
                    .build();

    private final StringWriter text = new StringWriter();
    private final JsonGenerator generator;

    public Json() {
        try {
            generator = FACTORY.createGenerator(text);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Builds one JSON object, and returns its text. {@code fields} writes the object's fields. */
    public static String of(Consumer<Json> fields) {
        Json json = new Json().object();
        fields.accept(json);
        return json.end().toString();
    }

    /** Writes a list with an object for each item. {@code fields} writes that object's fields. */
    public <T> Json objects(String name, Collection<T> items, Consumer<T> fields) {
        list(name);
        for (T item : items) {
            object();
            fields.accept(item);
            end();
        }
        return endList();
    }

    /** Begins the root object, or an object in a list. */
    public Json object() {
        return write(generator::writeStartObject);
    }

    public Json object(String name) {
        return write(() -> generator.writeObjectFieldStart(name));
    }

    public Json list(String name) {
        return write(() -> generator.writeArrayFieldStart(name));
    }

    /** Ends the innermost object. Ending the root object releases Jackson's buffer for reuse. */
    public Json end() {
        write(generator::writeEndObject);
        return generator.getOutputContext().inRoot() ? write(generator::close) : this;
    }

    public Json endList() {
        return write(generator::writeEndArray);
    }

    public Json field(String name, String value) {
        return write(() -> generator.writeStringField(name, value));
    }

    public Json field(String name, long value) {
        return write(() -> generator.writeNumberField(name, value));
    }

    public Json field(String name, boolean value) {
        return write(() -> generator.writeBooleanField(name, value));
    }

    public Json field(String name, List<String> values) {
        list(name);
        values.forEach(value -> write(() -> generator.writeString(value)));
        return endList();
    }

    public Json numbers(String name, List<Integer> values) {
        list(name);
        values.forEach(value -> write(() -> generator.writeNumber(value)));
        return endList();
    }

    public Json field(String name, double value, int decimals) {
        String digits = String.format(Locale.ROOT, "%." + decimals + "f", value);
        return write(() -> generator.writeFieldName(name))
                .write(() -> generator.writeNumber(digits));
    }

    /** Writes bytes as an object: always in base64, and also as text if they are valid UTF-8. */
    public Json field(String name, Bytes value) {
        object(name).field("base64", Base64.getEncoder().encodeToString(value.toArray()));
        value.text().ifPresent(words -> field("utf8", words));
        return end();
    }

    /** Writes the values as a JSON array of objects, each with the single field "value". */
    public Json values(String name, List<Bytes> values) {
        return objects(name, values, value -> field("value", value));
    }

    public Json header(Header header) {
        object("header")
                .field("cluster_id", HexFormat.of().toHexDigits(header.clusterId()))
                .field("node", header.node())
                .field("term", header.term())
                .field("revision", header.revision());
        header.level().ifPresent(level -> field("level", level.toString()));
        if (header.level().orElse(null) instanceof Consistency.Bounded(Duration staleness)) {
            field("staleness_ms", staleness.toMillis());
        }
        group(header.group());
        header.quorum().ifPresent(receipt -> QuorumFormatter.fields(this, receipt));
        return end();
    }

    /**
     * Writes a consensus group's number as the field {@code group}. Omits the field for group 1,
     * the default group.
     */
    public Json group(int number) {
        return number == Groups.FIRST ? this : field("group", number);
    }

    /** Writes a key with its value, revisions and lease as fields of the current JSON object. */
    public Json fields(KeyValue kv) {
        field("key", kv.key())
                .field("value", kv.value())
                .field("create_revision", kv.createRevision())
                .field("mod_revision", kv.modRevision())
                .field("version", kv.version())
                .field("lease", kv.lease());
        return kv.ttlMillis() == 0 ? this : field("ttl_ms", kv.ttlMillis());
    }

    private interface Step {
        void run() throws IOException;
    }

    private Json write(Step step) {
        try {
            step.run();
            return this;
        } catch (IOException misplaced) {
            throw new IllegalStateException(misplaced);
        }
    }

    /**
     * The JSON text. Escapes unpaired UTF-16 surrogates, because UTF-8 cannot encode them. Jackson
     * leaves them unescaped.
     */
    @Override
    public String toString() {
        write(generator::flush);
        String raw = text.toString();
        var escaped = new StringBuilder(raw.length());
        for (int i = 0, c; i < raw.length(); i += Character.charCount(c)) {
            c = raw.codePointAt(i);
            boolean isHalf = c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE;
            if (isHalf) escaped.append("\\u").append(Integer.toHexString(c));
            else escaped.appendCodePoint(c);
        }
        return escaped.toString();
    }

    /**
     * Writes backspace and form feed as Unicode escapes rather than Jackson's short escapes, so
     * that the output is identical across kvctl releases.
     */
    @SuppressWarnings("serial") // never serialized
    private static final class Escapes extends CharacterEscapes {

        private final int[] ascii = standardAsciiEscapesForJSON();

        Escapes() {
            ascii['\b'] = ESCAPE_STANDARD;
            ascii['\f'] = ESCAPE_STANDARD;
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return ascii;
        }

        @Override
        public SerializableString getEscapeSequence(int c) {
            return null;
        }
    }
}
