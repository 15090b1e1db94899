package io.quorate.fake;

import com.google.protobuf.InvalidProtocolBufferException;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.StatusException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.UpdateRequest;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Takes every request there is, notes what it says, and refuses it. */
public final class RequestRecorder implements AutoCloseable {

    private final ConcurrentLinkedQueue<String> notes = new ConcurrentLinkedQueue<>();
    private final Server server;

    public RequestRecorder() {
        try {
            server =
                    NettyServerBuilder.forAddress(
                                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                            .fallbackHandlerRegistry(new AnyMethod())
                            .build()
                            .start();
        } catch (IOException noPort) {
            throw new UncheckedIOException(noPort);
        }
    }

    public String address() {
        return "127.0.0.1:" + server.getPort();
    }

    /** The requests since the last call of this method: method and message, in no order. */
    public List<String> notes() {
        List<String> taken = new ArrayList<>();
        for (String note; (note = notes.poll()) != null; ) taken.add(note);
        return taken.stream().sorted().toList();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private final class AnyMethod extends HandlerRegistry {

        @Override
        public ServerMethodDefinition<?, ?> lookupMethod(String method, String authority) {
            return definition(method);
        }

        private ServerMethodDefinition<byte[], byte[]> definition(String method) {
            var descriptor =
                    MethodDescriptor.<byte[], byte[]>newBuilder()
                            .setFullMethodName(method)
                            .setType(MethodDescriptor.MethodType.UNARY)
                            .setRequestMarshaller(new Bytes())
                            .setResponseMarshaller(new Bytes())
                            .build();
            return ServerMethodDefinition.create(descriptor, (call, _) -> noting(method, call));
        }
    }

    private ServerCall.Listener<byte[]> noting(String method, ServerCall<byte[], byte[]> call) {
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(byte[] message) {
                notes.add(method + " " + HexFormat.of().formatHex(read(method, message)));
                StatusException refusal =
                        FakeRefusal.of(
                                ResponseHeader.getDefaultInstance(),
                                ErrorReason.INVALID,
                                OperationOutcome.NOT_DONE,
                                "",
                                "",
                                0);
                Metadata trailers = refusal.getTrailers();
                call.close(refusal.getStatus(), trailers == null ? new Metadata() : trailers);
            }
        };
    }

    /** The request as a member reads it: it ignores the level of a write. */
    private static byte[] read(String method, byte[] message) {
        try {
            return switch (method) {
                case "quorate.v1.Kv/Put" -> {
                    var put = PutRequest.parseFrom(message).toBuilder();
                    yield put.setContext(withoutLevel(put.getContext())).build().toByteArray();
                }
                case "quorate.v1.Kv/Delete" -> {
                    var delete = DeleteRequest.parseFrom(message).toBuilder();
                    yield delete.setContext(withoutLevel(delete.getContext()))
                            .build()
                            .toByteArray();
                }
                case "quorate.v1.Kv/Txn" -> {
                    var txn = TxnRequest.parseFrom(message).toBuilder();
                    yield txn.setContext(withoutLevel(txn.getContext())).build().toByteArray();
                }
                case "quorate.v1.Kv/Update" -> {
                    var update = UpdateRequest.parseFrom(message).toBuilder();
                    // What is left of the timeout differs by chance.
                    update.getContextBuilder().getQuorumBuilder().clearTimeoutMs();
                    yield update.setContext(withoutLevel(update.getContext()))
                            .build()
                            .toByteArray();
                }
                default -> message;
            };
        } catch (InvalidProtocolBufferException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    private static RequestContext withoutLevel(RequestContext context) {
        return context.toBuilder().clearLevel().clearAtRevision().clearMaxStalenessMs().build();
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {

        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException cannotBe) {
                throw new UncheckedIOException(cannotBe);
            }
        }
    }
}
