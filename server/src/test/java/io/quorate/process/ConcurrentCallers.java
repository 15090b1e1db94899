package io.quorate.process;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.StatusProto;
import io.quorate.v1.ErrorDetail;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/** Many concurrent callers on a few connections. They discard their responses. */
final class ConcurrentCallers implements AutoCloseable {

    /** The flow control window. It is small, so that the server has to buffer the rest. */
    private static final int WINDOW_BYTES = 64 << 10;

    private static final int MESSAGE_BYTES_MAX = 16 << 20;

    /** How the end of a call begins that has no detail of the protocol. */
    static final String UNTYPED = "without a detail: ";

    /** Whether responses are read. */
    enum ReadMode {
        READS,
        READS_WHEN_TOLD
    }

    private static final Marshaller<Long> LENGTH =
            new Marshaller<>() {
                @Override
                public InputStream stream(Long none) {
                    return new ByteArrayInputStream(new byte[0]);
                }

                @Override
                public Long parse(InputStream message) {
                    try (message) {
                        return message.transferTo(java.io.OutputStream.nullOutputStream());
                    } catch (IOException impossible) {
                        throw new UncheckedIOException(impossible);
                    }
                }
            };

    private final List<ManagedChannel> connections = new ArrayList<>();
    private final Map<String, AtomicLong> outcomes = new ConcurrentSkipListMap<>();
    private final List<ClientCall<Message, Long>> waiting = new ArrayList<>();
    private final AtomicLong begun = new AtomicLong();
    private final AtomicLong ended = new AtomicLong();
    private final AtomicLong messages = new AtomicLong();
    private final AtomicLong large = new AtomicLong();

    ConcurrentCallers(String address, int count) {
        for (int i = 0; i < count; i++) {
            connections.add(
                    NettyChannelBuilder.forTarget(address)
                            .usePlaintext()
                            .directExecutor()
                            .flowControlWindow(WINDOW_BYTES)
                            .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                            .build());
        }
    }

    /** Starts this many calls at once. */
    void call(
            int count,
            ReadMode readMode,
            MethodDescriptor<?, ?> what,
            IntFunction<Message> request) {
        stream(count, readMode, what, caller -> List.of(request.apply(caller)));
    }

    /** The same with several requests for each call, sent without waiting for responses. */
    void stream(
            int count,
            ReadMode readMode,
            MethodDescriptor<?, ?> what,
            IntFunction<List<Message>> requests) {
        MethodDescriptor<Message, Long> method =
                MethodDescriptor.<Message, Long>newBuilder()
                        .setType(what.getType())
                        .setFullMethodName(what.getFullMethodName())
                        .setRequestMarshaller(new Encoded())
                        .setResponseMarshaller(LENGTH)
                        .build();
        for (int i = 0; i < count; i++) {
            ManagedChannel connection = connections.get(i % connections.size());
            ClientCall<Message, Long> call = connection.newCall(method, CallOptions.DEFAULT);
            call.start(new Caller(call), new Metadata());
            if (readMode == ReadMode.READS) call.request(1);
            else waiting.add(call);
            requests.apply(i).forEach(call::sendMessage);
            call.halfClose();
        }
    }

    /** The waiting callers read their responses now. */
    void resumeReading() {
        waiting.forEach(call -> call.request(1));
        waiting.clear();
    }

    /** How many calls have received response headers. */
    long begun() {
        return begun.get();
    }

    /** How many calls are over. */
    long ended() {
        return ended.get();
    }

    /** How many responses have come. */
    long responses() {
        return messages.get();
    }

    /** How many responses of half a MiB or more have come. */
    long largeResponses() {
        return large.get();
    }

    /** How many were done. */
    long done() {
        return outcomes.getOrDefault("OK", new AtomicLong()).get();
    }

    /** How the calls ended: {@code OK}, or why not, by the protocol's detail. */
    Map<String, AtomicLong> outcomes() {
        return outcomes;
    }

    @Override
    public void close() {
        // gRPC keeps the buffers of a finished call until they are read or the call is cancelled.
        waiting.forEach(call -> call.cancel("the test is over", null));
        connections.forEach(ManagedChannel::shutdownNow);
    }

    private static final class Encoded implements Marshaller<Message> {
        @Override
        public InputStream stream(Message message) {
            return new ByteArrayInputStream(message.toByteArray());
        }

        @Override
        public Message parse(InputStream stream) {
            throw new UnsupportedOperationException();
        }
    }

    private final class Caller extends ClientCall.Listener<Long> {

        private final ClientCall<Message, Long> call;

        Caller(ClientCall<Message, Long> call) {
            this.call = call;
        }

        @Override
        public void onHeaders(Metadata headers) {
            begun.incrementAndGet();
        }

        @Override
        public void onMessage(Long bytes) {
            messages.incrementAndGet();
            if (bytes >= 512 << 10) large.incrementAndGet();
            call.request(1);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            String why = status.isOk() ? "OK" : reason(status, trailers);
            outcomes.computeIfAbsent(why, _ -> new AtomicLong()).incrementAndGet();
            ended.incrementAndGet();
        }

        private static String reason(Status status, Metadata trailers) {
            var rpc = StatusProto.fromThrowable(new StatusRuntimeException(status, trailers));
            if (rpc == null || rpc.getDetailsCount() == 0) return UNTYPED + status;
            try {
                return rpc.getDetails(0).unpack(ErrorDetail.class).getReason().name();
            } catch (InvalidProtocolBufferException unknown) {
                return unknown.toString();
            }
        }
    }
}
