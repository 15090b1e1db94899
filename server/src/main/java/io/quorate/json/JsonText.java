package io.quorate.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonpCharacterEscapes;
import com.fasterxml.jackson.core.json.JsonWriteFeature;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Locale;

/** Writes one JSON value, field by field. Invalid nesting throws {@link IllegalStateException}. */
public final class JsonText {

    private static final JsonFactory FACTORY =
            new JsonFactoryBuilder()
                    .characterEscapes(new Escapes())
                    .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
                    .build();

    private final StringWriter text = new StringWriter();
    private final JsonGenerator generator;

    public JsonText() {
        try {
            generator = FACTORY.createGenerator(text);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Begins an object that is an element of a list, or the whole value. */
    public JsonText object() {
        return write(generator::writeStartObject);
    }

    public JsonText object(String name) {
        return write(() -> generator.writeObjectFieldStart(name));
    }

    public JsonText list(String name) {
        return write(() -> generator.writeArrayFieldStart(name));
    }

    /** Ends the innermost object. Ending the root object releases the generator's buffer. */
    public JsonText end() {
        write(generator::writeEndObject);
        return generator.getOutputContext().inRoot() ? write(generator::close) : this;
    }

    public JsonText endList() {
        return write(generator::writeEndArray);
    }

    public JsonText element(String value) {
        return write(() -> generator.writeString(value));
    }

    public JsonText element(long value) {
        return write(() -> generator.writeNumber(value));
    }

    public JsonText field(String name, String value) {
        return write(() -> generator.writeStringField(name, value));
    }

    public JsonText field(String name, long value) {
        return write(() -> generator.writeNumberField(name, value));
    }

    public JsonText field(String name, boolean value) {
        return write(() -> generator.writeBooleanField(name, value));
    }

    /** A number with six decimals; null if it is not finite. */
    public JsonText field(String name, double value) {
        if (!Double.isFinite(value)) return write(() -> generator.writeNullField(name));
        write(() -> generator.writeFieldName(name));
        return write(() -> generator.writeNumber(String.format(Locale.ROOT, "%.6f", value)));
    }

    @Override
    public String toString() {
        write(generator::flush);
        return text.toString();
    }

    private interface Step {
        void run() throws IOException;
    }

    private JsonText write(Step step) {
        try {
            step.run();
            return this;
        } catch (IOException misplaced) {
            throw new IllegalStateException(misplaced);
        }
    }

    /** Numeric escapes for every control character, and for what a browser could take for HTML. */
    private static final class Escapes extends JsonpCharacterEscapes {

        private final int[] ascii = standardAsciiEscapesForJSON();

        Escapes() {
            Arrays.fill(ascii, 0, ' ', ESCAPE_STANDARD);
            ascii['<'] = ESCAPE_STANDARD;
            ascii[0x7f] = ESCAPE_STANDARD;
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return ascii;
        }
    }
}
