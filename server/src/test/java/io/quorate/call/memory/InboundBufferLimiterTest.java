package io.quorate.call.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.MethodSpecs;
import io.quorate.call.GrpcErrors;
import io.quorate.peer.TestPeers;
import io.quorate.transport.ConnectionTracker;
import io.quorate.transport.LoopbackGrpcServer;
import io.quorate.transport.TestEventLoop;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PutRequest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Streams that send 20 MB ahead, at a member whose buffers are full. */
@Timeout(60)
final class InboundBufferLimiterTest {

    private static final int STREAMS = 40;
    private static final int BATCH_BYTES = 500_000;

    private final TestEventLoop loop = new TestEventLoop();
    private final ConnectionTracker connections = new ConnectionTracker(1, _ -> {}, () -> false);
    private final CallMemory memory = CallMemory.of(64 << 20, 64 << 20);
    private final GrpcErrors failures = new GrpcErrors(TestPeers.directory());
    private final RequestStreams streams = new RequestStreams(List.of(connections));
    private final ResponseBudget full = new ResponseBudget(0, () -> 1, System::nanoTime);
    private final InboundBufferLimiter early = new InboundBufferLimiter(streams, full, loop.loop);
    private final List<Runnable> endings = new ArrayList<>();
    private final BlockingQueue<Object> atServices = new LinkedBlockingQueue<>();
    private final BlockingQueue<Object> atClients = new LinkedBlockingQueue<>();
    private LoopbackGrpcServer server;
    private ManagedChannel channel;

    @BeforeEach
    void start() {
        server =
                new LoopbackGrpcServer(
                        loop,
                        connections,
                        its ->
                                its.flowControlWindow(64 << 20)
                                        .addStreamTracerFactory(
                                                CallMeter.factory(memory, loop.loop))
                                        .intercept(
                                                new MemoryLimiter(
                                                        memory, failures, MethodSpecs::isReadOnly))
                                        .intercept(streams)
                                        .addService(new Busy()));
        channel = server.dial();
    }

    @AfterEach
    void stop() {
        server.close();
        loop.close();
    }

    /** Asks for no batch. If it is to end a stream, it first has a response to give. */
    private final class Busy extends KvGrpc.KvImplBase {
        @Override
        public StreamObserver<PipelineRequest> pipeline(
                StreamObserver<PipelineResponse> responses) {
            ((ServerCallStreamObserver<PipelineResponse>) responses).disableAutoRequest();
            Runnable ending =
                    () -> {
                        responses.onNext(PipelineResponse.getDefaultInstance());
                        responses.onError(failures.of(MemoryLimiter.TOO_MANY_REQUESTS));
                    };
            CallMeter.ofCall().onOverload(() -> endings.add(ending));
            return new Collecting<>(atServices);
        }
    }

    private record Collecting<T>(BlockingQueue<Object> all) implements StreamObserver<T> {
        @Override
        public void onNext(T message) {
            all.add(message);
        }

        @Override
        public void onError(Throwable why) {
            all.add(why);
        }

        @Override
        public void onCompleted() {}
    }

    @Test
    void buffersAreFreedAtOnceAndClientsLearnEveryOutcome() throws InterruptedException {
        sendAhead();
        loop.run(early::check);
        assertEquals(0, earlyBytes());
        assertEquals(0, memory.requests().held());
        assertTrue(atServices.isEmpty(), "nothing of the rest is done");

        loop.run(() -> endings.forEach(Runnable::run));
        int responses = 0;
        for (int i = 0; i < 2 * STREAMS; i++) {
            if (atClients.take() instanceof StatusRuntimeException why) {
                assertEquals(ErrorReason.OVERLOADED, GrpcErrors.detail(why).getReason());
            } else {
                responses++;
            }
        }
        assertEquals(STREAMS, responses);
    }

    private void sendAhead() {
        var put = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[BATCH_BYTES]));
        var batch =
                PipelineRequest.newBuilder()
                        .addOperations(PipelineOperation.newBuilder().setPut(put))
                        .build();
        for (int i = 0; i < STREAMS; i++) {
            KvGrpc.newStub(channel).pipeline(new Collecting<>(atClients)).onNext(batch);
        }
        long framedBytes = 5L + batch.getSerializedSize();
        while (earlyBytes() < STREAMS * framedBytes) Thread.onSpinWait();
    }

    private long earlyBytes() {
        var sum = new AtomicLong();
        loop.run(() ->
                OpenStream.allOf(connections)
                        .forEach(open -> sum.addAndGet(open.unconsumedBytes())));
        return sum.get();
    }
}
