package io.quorate.auth.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;

/** Builds one line of the audit log. Its first field is the current time. */
public final class AuditLine {

    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

    /** Escapes all non-ASCII characters, so that no log parser can mistake one for a line break. */
    private static final JsonFactory FACTORY =
            JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    interface Fields {
        void writeTo(JsonGenerator json) throws IOException;
    }

    private final List<Fields> fields = new ArrayList<>();

    public AuditLine() {
        text("time", TIME.format(Instant.now()));
    }

    /** Adds a field, unless its text is empty. */
    public AuditLine text(String name, String text) {
        if (!text.isEmpty()) fields.add(json -> json.writeStringField(name, text));
        return this;
    }

    AuditLine number(String name, long number) {
        fields.add(json -> json.writeNumberField(name, number));
        return this;
    }

    /**
     * Adds the keyspace, keys or other objects that a request refers to, as encoded by {@link
     * SubjectWriter#subjectOf}.
     */
    AuditLine subject(String subject) {
        if (!subject.isEmpty()) fields.add(json -> json.writeRaw("," + subject));
        return this;
    }

    String json() {
        Fields all =
                json -> {
                    for (Fields field : fields) field.writeTo(json);
                };
        return "{" + encode(all) + "}";
    }

    /** Writes JSON fields without the enclosing braces, so they can be joined with other fields. */
    static String encode(Fields content) {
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
