package io.quorate.call.memory;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.call.FieldCount;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Parses a request only if there is memory for the result. A request with very many small fields
 * takes up to a hundred times its wire size once parsed, and a compressed request grows too. The
 * call's {@link CallMeter} charges that extra memory, or refuses the call.
 */
public final class RequestMarshaller<Q> implements MethodDescriptor.Marshaller<Q> {

    /**
     * A request of at most this size is parsed without a memory estimate, unless the client streams
     * its requests. The memory reserved for each open call already covers one such small request.
     */
    private static final int UNSCANNED_BYTES_MAX = 64;

    /** How many unknown fields are kept for forwarding, since a newer leader may know them. */
    private static final int UNKNOWN_FIELDS_MAX = 16;

    /** A rough size of a nested message or an element of a list, without its content. */
    private static final int OBJECT_BYTES = 96;

    /** A per-thread buffer for the request's bytes. It grows to the largest request. */
    private static final ThreadLocal<byte[]> SCRATCH = ThreadLocal.withInitial(() -> new byte[0]);

    private final MethodDescriptor.PrototypeMarshaller<Q> plain;
    private final Message prototype;
    private final int unknownFieldsMax;

    /** Whether the call has one request. Only then may a tiny request bypass the memory budget. */
    private final boolean isSingle;

    private RequestMarshaller(MethodDescriptor<Q, ?> method) {
        this.plain = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
        this.isSingle = method.getType().clientSendsOneMessage();
        this.prototype = (Message) plain.getMessagePrototype();
        // Keep unknown fields only in requests of Quorate's own API, because only those are
        // forwarded unchanged to other members.
        boolean isOwn = prototype.getDescriptorForType().getFullName().startsWith("quorate.");
        this.unknownFieldsMax = isOwn ? UNKNOWN_FIELDS_MAX : 0;
    }

    /** A copy of the service whose methods parse requests with this marshaller. */
    public static ServerServiceDefinition useIn(ServerServiceDefinition service) {
        List<ServerMethodDefinition<?, ?>> methods =
                service.getMethods().stream()
                        .<ServerMethodDefinition<?, ?>>map(RequestMarshaller::useIn)
                        .toList();
        ServiceDescriptor old = service.getServiceDescriptor();
        var descriptor =
                ServiceDescriptor.newBuilder(old.getName())
                        .setSchemaDescriptor(old.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        var result = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(result::addMethod);
        return result.build();
    }

    private static <Q, A> ServerMethodDefinition<Q, A> useIn(ServerMethodDefinition<Q, A> method) {
        MethodDescriptor<Q, A> old = method.getMethodDescriptor();
        var requests = new RequestMarshaller<>(old);
        return ServerMethodDefinition.create(
                old.toBuilder(requests, old.getResponseMarshaller()).build(),
                method.getServerCallHandler());
    }

    @Override
    public InputStream stream(Q request) {
        return plain.stream(request);
    }

    @Override
    public Q parse(InputStream stream) {
        try {
            if (!(stream instanceof KnownLength)) {
                byte[] inflated = stream.readAllBytes();
                return parse(inflated, inflated.length, inflated.length);
            }
            int size = stream.available();
            if (size <= UNSCANNED_BYTES_MAX && isSingle) return plain.parse(stream);
            if (SCRATCH.get().length < size) SCRATCH.set(new byte[size]);
            byte[] wire = SCRATCH.get();
            return parse(wire, stream.readNBytes(wire, 0, size), 0);
        } catch (IOException broken) {
            return refuse(malformed());
        } catch (StatusRuntimeException broken) {
            Status why = broken.getStatus();
            return refuse(why.getCode() == Status.Code.INTERNAL ? malformed() : why);
        }
    }

    private Status malformed() {
        String type = prototype.getDescriptorForType().getFullName();
        return Status.INTERNAL.withDescription("the request is no valid " + type);
    }

    /** Refuses the call. Must not throw: gRPC would then answer UNKNOWN and log a stack trace. */
    private Q refuse(Status why) {
        CallMeter.ofCall().refuseMalformed(why);
        return plain.getMessagePrototype();
    }

    /** Parses a request. If memory is short, refuses the call and returns an empty request. */
    private Q parse(byte[] wire, int size, long inflatedBytes) throws IOException {
        FieldCount count = FieldCount.of(prototype.getDescriptorForType(), wire, size);
        long bytes = inflatedBytes + count.objects() * OBJECT_BYTES;
        if (!CallMeter.ofCall().admitParsed(bytes)) return plain.getMessagePrototype();
        Parser<? extends Message> parser = prototype.getParserForType();
        if (count.unknown() > unknownFieldsMax) parser = DiscardUnknownFieldsParser.wrap(parser);
        return plain.getMessageClass().cast(parser.parseFrom(wire, 0, size));
    }
}
