package io.quorate.api.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Parses protobuf messages from JSON, skipping unknown fields as etcd does. Protobuf's own parser
 * is not used, for two reasons. When it skips unknown fields, it also skips misspelled enum values,
 * such as the target of a compare. And it first builds a tree that can be forty times as large as
 * the text.
 */
final class JsonRequests {

    private static final JsonFactory PARSERS =
            JsonFactory.builder()
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(100)
                                    .maxTokenCount(20_000)
                                    .build())
                    .build();

    private JsonRequests() {}

    /**
     * Parses each JSON object of the body into a message. A body without objects gives one empty
     * message.
     */
    static List<Message> read(ByteString body, Message empty) {
        try (JsonParser json = PARSERS.createParser(body.newInput())) {
            List<Message> all = new ArrayList<>();
            while (json.nextToken() != null) all.add(message(json, empty.newBuilderForType()));
            return all.isEmpty() ? List.of(empty) : all;
        } catch (JsonProcessingException malformed) {
            throw HttpRefusal.invalid("malformed JSON: " + malformed.getOriginalMessage());
        } catch (IOException otherEncoding) {
            throw HttpRefusal.invalid("the body is no text in UTF-8");
        }
    }

    private static Message message(JsonParser json, Message.Builder message) throws IOException {
        if (json.currentToken() != JsonToken.START_OBJECT)
            throw HttpRefusal.invalid(
                    "a " + message.getDescriptorForType().getName() + " is a JSON object");
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            Optional<FieldDescriptor> known = named(message.getDescriptorForType(), name);
            if (json.nextToken() == JsonToken.VALUE_NULL || known.isEmpty()) json.skipChildren();
            else field(json, known.get(), message);
        }
        return message.build();
    }

    private static Optional<FieldDescriptor> named(Descriptor type, String name) {
        return type.getFields().stream()
                .filter(descriptor ->
                        descriptor.getName().equals(name) || descriptor.getJsonName().equals(name))
                .findAny();
    }

    private static void field(JsonParser json, FieldDescriptor field, Message.Builder message)
            throws IOException {
        try {
            if (!field.isRepeated()) {
                message.setField(field, value(json, field, message));
                return;
            }
            require(json.currentToken() == JsonToken.START_ARRAY);
            while (json.nextToken() != JsonToken.END_ARRAY)
                message.addRepeatedField(field, value(json, field, message));
        } catch (IllegalArgumentException wrong) {
            String type =
                    field.getType() == FieldDescriptor.Type.BYTES
                            ? "base64"
                            : field.getType().name().toLowerCase(Locale.ROOT);
            throw HttpRefusal.invalid(
                    "the field "
                            + field.getName()
                            + " is no valid "
                            + (field.isRepeated() ? "list" : type));
        }
    }

    private static Object value(JsonParser json, FieldDescriptor field, Message.Builder parent)
            throws IOException {
        if (field.getType() == FieldDescriptor.Type.MESSAGE)
            return message(json, parent.newBuilderForField(field));
        JsonToken token = json.currentToken();
        String text = json.getText();
        require(
                switch (field.getType()) {
                    case BOOL -> token.isBoolean();
                    case STRING, BYTES -> token == JsonToken.VALUE_STRING;
                    default ->
                            token == JsonToken.VALUE_STRING || token == JsonToken.VALUE_NUMBER_INT;
                });
        return switch (field.getType()) {
            case BOOL -> token == JsonToken.VALUE_TRUE;
            case STRING -> text;
            case BYTES -> {
                String base64 = text.replace("\n", "").replace('-', '+').replace('_', '/');
                yield ByteString.copyFrom(Base64.getDecoder().decode(base64));
            }
            case INT64 -> Long.parseLong(text);
            case UINT64 -> Long.parseUnsignedLong(text);
            case ENUM -> constant(field, text, token);
            default -> throw new IllegalStateException("no request has a " + field.getType());
        };
    }

    private static EnumValueDescriptor constant(
            FieldDescriptor field, String text, JsonToken token) {
        EnumValueDescriptor found =
                token.isNumeric()
                        ? field.getEnumType().findValueByNumber(Integer.parseInt(text))
                        : field.getEnumType().findValueByName(text);
        require(found != null);
        return found;
    }

    private static void require(boolean holds) {
        if (!holds) throw new IllegalArgumentException();
    }
}
