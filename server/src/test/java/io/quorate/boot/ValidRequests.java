package io.quorate.boot;

import static io.quorate.boot.GrpcCalls.bytes;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LoadRequest;
import io.quorate.v1.MultiplexRequest;
import io.quorate.v1.PipelineRequestFrame;
import io.quorate.v1.RequestContext;

import java.util.Set;

/** Builds a request that passes validation for any method, by the names of its fields. */
public final class ValidRequests {

    public static final String PASSWORD = "a password";
    public static final long LEASE = 7;
    public static final String LOCK = "lock";

    /** The place of {@link #LEASE} in the queue of {@link #LOCK}. */
    public static final String KEY = LOCK + "/" + LEASE;

    private static final Set<String> NESTED =
            Set.of(
                    "fence",
                    "leader",
                    "txn",
                    "parts",
                    "operations",
                    "success",
                    "put",
                    "request_put",
                    "create_request",
                    "perm",
                    "keyspace");

    private ValidRequests() {}

    /** {@code name} is that of each keyspace, user and role in the request. */
    public static Message of(MethodDescriptor<?, ?> method, String name) {
        Message.Builder request = GrpcCalls.emptyRequest(method).toBuilder();
        if (request instanceof MultiplexRequest.Builder pipelines) {
            pipelines.addFramesBuilder().setOpen(PipelineRequestFrame.Open.getDefaultInstance());
            pipelines
                    .addFramesBuilder()
                    .setBatch(of(KvGrpc.getPipelineMethod(), name).toByteString());
            pipelines.addFramesBuilder().setHalfClose(true);
        }
        if (request instanceof LoadRequest.Builder load) load.setSource("source").getBeginBuilder();
        return filled(request, name);
    }

    private static Message filled(Message.Builder message, String name) {
        String type = message.getDescriptorForType().getName();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            var oneof = field.getRealContainingOneof();
            if (oneof != null && message.hasOneof(oneof)) continue;
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) nest(message, field, name);
            else if (!field.isRepeated()) set(message, type, field, name);
        }
        return message.build();
    }

    private static void nest(Message.Builder message, FieldDescriptor field, String name) {
        if (field.getName().equals("context"))
            message.setField(field, RequestContext.newBuilder().setKeyspace(name).build());
        if (!NESTED.contains(field.getName())) return;
        Message nested = filled(message.newBuilderForField(field), name);
        if (field.isRepeated()) message.addRepeatedField(field, nested);
        else message.setField(field, nested);
    }

    private static void set(
            Message.Builder message, String type, FieldDescriptor field, String name) {
        Object value =
                switch (field.getJavaType() + " " + field.getName()) {
                    case "STRING keyspace", "STRING name", "STRING user", "STRING role" -> name;
                    case "STRING password" -> PASSWORD;
                    case "STRING list_services" -> "*";
                    case "BYTE_STRING name", "BYTE_STRING value" -> bytes(LOCK);
                    case "BYTE_STRING key" -> bytes(KEY);
                    case "BOOLEAN keys" -> true;
                    case "LONG lease", "LONG ID" -> type.matches(".*Grant.*|TxnPut") ? 0L : LEASE;
                    case "LONG ttl_ms", "LONG TTL" -> type.contains("Grant") ? 600_000L : 0L;
                    case "LONG client_id", "LONG rev", "LONG increment", "LONG id" -> 1L;
                    case "LONG create_revision" -> type.equals("Fence") ? 1L : 0L;
                    case "LONG revision" -> type.matches("Compact.*|Skip.*") ? 1L : 0L;
                    default -> field.getDefaultValue();
                };
        if (!value.equals(field.getDefaultValue())) message.setField(field, value);
    }
}
