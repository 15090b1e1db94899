package io.quorate.auth.audit;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;

/** Builds one line of the audit log. Its first field is the current time. */
public final class AuditLine {

    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

    private final List<JsonFields.Content> fields = new ArrayList<>();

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

    /** Adds the keyspace, keys or other objects that a request names. */
    AuditLine subject(RequestSubject subject) {
        if (!subject.fields().isEmpty()) fields.add(json -> json.writeRaw("," + subject.fields()));
        return this;
    }

    String json() {
        return "{"
                + JsonFields.of(
                        json -> {
                            for (JsonFields.Content field : fields) field.writeTo(json);
                        })
                + "}";
    }
}
