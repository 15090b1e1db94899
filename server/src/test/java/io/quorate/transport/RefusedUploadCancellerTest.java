package io.quorate.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PutRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RefusedUploadCancellerTest {

    private static final int WINDOW_BYTES = 64 << 10;
    private static final int VALUE_BYTES = 8 << 20;

    private final AtomicLong received = new AtomicLong();
    private final ConnectionTracker connections =
            new ConnectionTracker(
                    1,
                    pipeline -> pipeline.addFirst(new Counting(), new RefusedUploadCanceller()),
                    () -> false);

    private final class Counting extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            received.addAndGet(((ByteBuf) bytes).readableBytes());
            context.fireChannelRead(bytes);
        }
    }

    /** A server without services refuses every call when it has read its headers. */
    @Test
    void aClientGetsItsRefusalAndSendsLittleMore() {
        try (var loop = new TestEventLoop();
                var server =
                        new LoopbackGrpcServer(
                                loop, connections, its -> its.flowControlWindow(WINDOW_BYTES))) {
            ManagedChannel channel = server.dial();
            assertRefused(channel, largePut());
            while (openStreams(loop) > 0) Thread.onSpinWait();
            assertTrue(received.get() < VALUE_BYTES / 4, received::toString);
            assertRefused(channel, largePut());
        }
    }

    /** The client has closed its side behind the batch, so it does not reset the stream itself. */
    @Test
    void aStreamThatEndsAfterAResponseIsClosedAndItsClientKeepsBoth() throws Exception {
        var begun = new CompletableFuture<StreamObserver<PipelineResponse>>();
        var service =
                new KvGrpc.KvImplBase() {
                    @Override
                    public StreamObserver<PipelineRequest> pipeline(
                            StreamObserver<PipelineResponse> responses) {
                        ((ServerCallStreamObserver<PipelineResponse>) responses)
                                .disableAutoRequest();
                        begun.complete(responses);
                        return new Unheeded();
                    }
                };
        try (var loop = new TestEventLoop();
                var server =
                        new LoopbackGrpcServer(
                                loop,
                                connections,
                                its -> its.flowControlWindow(WINDOW_BYTES).addService(service))) {
            ManagedChannel channel = server.dial();
            var call = channel.newCall(KvGrpc.getPipelineMethod(), CallOptions.DEFAULT);
            var heard = new Heard();
            call.start(heard, new Metadata());
            call.sendMessage(
                    PipelineRequest.newBuilder()
                            .addOperations(PipelineOperation.newBuilder().setPut(largePut()))
                            .build());
            call.halfClose();
            StreamObserver<PipelineResponse> responses = begun.get();
            loop.run(() -> {
                responses.onNext(PipelineResponse.getDefaultInstance());
                responses.onError(Status.ABORTED.asException());
            });
            while (openStreams(loop) > 0) Thread.onSpinWait();
            // The client has read the reset when a later call on its connection has ended.
            assertRefused(channel, PutRequest.getDefaultInstance());
            call.request(2);
            assertEquals("answer", heard.all.take());
            assertEquals("ABORTED", heard.all.take());
        }
    }

    private static final class Unheeded implements StreamObserver<PipelineRequest> {
        @Override
        public void onNext(PipelineRequest batch) {}

        @Override
        public void onError(Throwable why) {}

        @Override
        public void onCompleted() {}
    }

    private static final class Heard extends ClientCall.Listener<PipelineResponse> {

        private final BlockingQueue<String> all = new LinkedBlockingQueue<>();

        @Override
        public void onMessage(PipelineResponse response) {
            all.add("answer");
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            all.add(status.getCode().name());
        }
    }

    private static PutRequest largePut() {
        return PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[VALUE_BYTES])).build();
    }

    private static void assertRefused(ManagedChannel channel, PutRequest put) {
        var kv = KvGrpc.newBlockingStub(channel);
        var why = assertThrows(StatusRuntimeException.class, () -> kv.put(put));
        assertEquals(Status.Code.UNIMPLEMENTED, why.getStatus().getCode());
    }

    private int openStreams(TestEventLoop loop) {
        var count = new AtomicInteger();
        loop.run(() -> {
            var pipeline = connections.open().getFirst().pipeline();
            var http = pipeline.get(Http2ConnectionHandler.class);
            count.set(http.connection().numActiveStreams());
        });
        return count.get();
    }
}
