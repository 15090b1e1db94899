package io.quorate.auth.audit;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.quorate.core.command.Keyspaces;
import io.quorate.v1.DumpKeysRequest;
import io.quorate.v1.DumpLeasesRequest;
import io.quorate.v1.Fence;
import io.quorate.v1.KeyRange;
import io.quorate.v1.LoadRequest;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.TxnRequest;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Writes the keyspace, keys or other objects that a request names into an audit line. */
final class SubjectWriter {

    /**
     * The request fields that may appear in the audit log. This is an allowlist, so that a newly
     * added field cannot leak a key's value or a secret. The list does not cover the keyspace, key
     * and range that {@code write} and {@code byFieldNames} take from a request directly.
     */
    private static final Set<String> NAMING =
            Set.of(
                    "compares",
                    "success",
                    "failure",
                    "put",
                    "delete",
                    "read",
                    "txn",
                    "key",
                    "range",
                    "start",
                    "end",
                    "keyspace",
                    "name",
                    "lease",
                    "revision",
                    "members",
                    "replacement",
                    "id",
                    "ids",
                    "peer_address",
                    "to",
                    "parts",
                    "voters",
                    "force",
                    "dry_run",
                    "site",
                    "allow_torn",
                    "accept_data_loss",
                    "role",
                    "roles",
                    "grants",
                    "right",
                    "key_name",
                    "fingerprint");

    /** The most bytes of names and keys in an audit line. Two keys of maximum size fit. */
    private static final int BYTES_MAX = 32 << 10;

    /**
     * The fixed number of bytes charged against an audit line's size limit for each field or list
     * element, on top of its content. Without this charge, a request with many empty elements could
     * produce a line of any length.
     */
    private static final int FIELD_BYTES = 16;

    private final JsonGenerator json;
    private int bytesLeft = BYTES_MAX;

    private SubjectWriter(JsonGenerator json) {
        this.json = json;
    }

    /**
     * Encodes the keyspace, keys or other objects that a request refers to, as JSON fields without
     * the enclosing braces. Nothing else from the request is included.
     */
    static String subjectOf(Object request) {
        return AuditLine.encode(json -> new SubjectWriter(json).write(request));
    }

    private void write(Object request) throws IOException {
        switch (request) {
            case RangeRequest range -> range(range.getContext(), range.getStart(), range.getEnd());
            case TxnRequest txn -> {
                keyspace(txn.getContext().getKeyspace());
                details(txn.getTxn());
            }
            case LoadRequest load -> keyspace(load.getContext().getKeyspace());
            case DumpKeysRequest dump -> keyspace(dump.getContext().getKeyspace());
            case DumpLeasesRequest dump -> keyspace(dump.getContext().getKeyspace());
            case Message other -> byFieldNames(other);
            default -> {}
        }
        if (bytesLeft < 0) json.writeBooleanField("truncated", true);
    }

    /** Finds a request's keys by their usual field names, so a new RPC needs no code here. */
    private void byFieldNames(Message request) throws IOException {
        var context = field(request, "context", RequestContext.class);
        var key =
                field(request, "key", ByteString.class)
                        .or(() -> field(request, "name", ByteString.class));
        FieldDescriptor range = request.getDescriptorForType().findFieldByName("range");
        var fence = field(request, "fence", Fence.class);
        if (fence.isPresent()) key(fence.get().getKeyspace(), fence.get().getKey());
        else if (context.isEmpty() || key.isEmpty()) details(request);
        else if (range != null && request.hasField(range)) {
            var keys = (KeyRange) request.getField(range);
            range(context.get(), keys.getStart(), keys.getEnd());
        } else key(context.get().getKeyspace(), key.get());
    }

    /** The value of a field; empty if the request's type has no such field. */
    private static <T> Optional<T> field(Message request, String name, Class<T> type) {
        return Optional.ofNullable(request.getDescriptorForType().findFieldByName(name))
                .map(request::getField)
                .filter(type::isInstance)
                .map(type::cast);
    }

    private void key(String keyspace, ByteString key) throws IOException {
        keyspace(keyspace);
        bytes("key", key);
    }

    private void range(RequestContext context, ByteString start, ByteString end)
            throws IOException {
        key(context.getKeyspace(), start);
        bytes("end", end);
    }

    private void keyspace(String name) throws IOException {
        json.writeFieldName("keyspace");
        value(name.isEmpty() ? Keyspaces.DEFAULT_NAME : name);
    }

    private void details(Message request) throws IOException {
        if (naming(request).isEmpty()) return;
        json.writeFieldName("request");
        value(request);
    }

    private static List<FieldDescriptor> naming(Message message) {
        return message.getAllFields().keySet().stream()
                .filter(field -> NAMING.contains(field.getName()))
                .toList();
    }

    private void value(Object value) throws IOException {
        bytesLeft -= FIELD_BYTES;
        switch (value) {
            case Message message -> object(message);
            case List<?> elements -> {
                json.writeStartArray();
                for (int i = 0; i < elements.size() && bytesLeft >= 0; i++) value(elements.get(i));
                json.writeEndArray();
            }
            case String text -> json.writeString(text.substring(0, take(text.length())));
            case EnumValueDescriptor constant -> json.writeString(constant.getName());
            case Boolean claim -> json.writeBoolean(claim);
            // Write a long as a string, like protobuf's JSON: many parsers round large numbers.
            case Long number -> json.writeString(Long.toUnsignedString(number));
            default -> json.writeString(value.toString());
        }
    }

    private void object(Message message) throws IOException {
        json.writeStartObject();
        for (FieldDescriptor field : naming(message)) {
            if (bytesLeft < 0) break;
            if (message.getField(field) instanceof ByteString key) {
                bytes(field.getName(), key);
            } else {
                json.writeFieldName(field.getName());
                value(message.getField(field));
            }
        }
        json.writeEndObject();
    }

    private void bytes(String name, ByteString all) throws IOException {
        ByteString bytes = all.substring(0, take(all.size()));
        if (bytes.isValidUtf8()) json.writeStringField(name, bytes.toStringUtf8());
        else json.writeBinaryField(name + "_base64", bytes.toByteArray());
    }

    /**
     * Counts {@code wanted} bytes toward the audit line's size limit, and returns how many of those
     * bytes fit within the limit.
     */
    private int take(int wanted) {
        int granted = Math.clamp(bytesLeft, 0, wanted);
        bytesLeft -= wanted;
        return granted;
    }
}
