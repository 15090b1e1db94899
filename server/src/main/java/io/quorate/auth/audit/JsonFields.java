package io.quorate.auth.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;

/** Writes JSON fields in pure ASCII, so that no parser takes a character for a line break. */
final class JsonFields {

    private static final JsonFactory FACTORY =
            JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    private JsonFields() {}

    interface Content {
        void writeTo(JsonGenerator json) throws IOException;
    }

    /** Writes JSON fields without the enclosing braces, so they can be joined with other fields. */
    static String of(Content content) {
        var text = new StringWriter(128);
        try (JsonGenerator json = FACTORY.createGenerator(text)) {
            json.writeStartObject();
            content.writeTo(json);
            json.writeEndObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return text.getBuffer().substring(1, text.getBuffer().length() - 1);
    }
}
