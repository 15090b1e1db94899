package io.quorate.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.AccessControl;
import io.quorate.call.GrpcErrors;
import io.quorate.call.Observers;
import io.quorate.call.WriteTimeouts;
import io.quorate.transport.Responses;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.UpdateRequest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Real calls to a member that has just been paused for ten minutes. */
final class ExpiredWriteTest {

    private final AtomicInteger served = new AtomicInteger();
    private final AccessControl access = TestDispatcher.withoutUsers();
    private final CompletableFuture<PipelineRequest> received = new CompletableFuture<>();
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        var paused =
                new HeaderChecks(
                        1, Optional::empty, _ -> false, () -> TimeUnit.MINUTES.toNanos(10));
        var dispatcher =
                TestDispatcher.of(paused, access, List.of(this.new Service().bindService()));
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .directExecutor()
                        .addService(
                                dispatcher.bind(
                                        AccessControl.Port.CLIENTS, KvGrpc.getServiceDescriptor()))
                        .build()
                        .start();
        channel =
                NettyChannelBuilder.forAddress(server.getListenSockets().getFirst())
                        .usePlaintext()
                        .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
        access.stop();
    }

    private KvGrpc.KvBlockingStub within(int minutes) {
        return KvGrpc.newBlockingStub(channel).withDeadlineAfter(minutes, TimeUnit.MINUTES);
    }

    @Test
    void aWriteWithAShorterTimeoutIsNotDone() {
        var refusal =
                assertThrows(
                        StatusRuntimeException.class,
                        () -> within(9).put(PutRequest.getDefaultInstance()));

        assertEquals(OperationOutcome.NOT_DONE, GrpcErrors.detail(refusal).getOutcome());
        assertEquals(0, served.get());
    }

    @Test
    void readsAndWritesWhoseClientsStillWaitAreServed() {
        within(9).get(GetRequest.getDefaultInstance());
        within(20).put(PutRequest.getDefaultInstance());
        KvGrpc.newBlockingStub(channel).put(PutRequest.getDefaultInstance());

        assertEquals(3, served.get());
    }

    @Test
    void anUpdateWithAShorterTimeoutIsNotDone() {
        var refusal =
                assertThrows(
                        StatusRuntimeException.class,
                        () -> within(9).update(UpdateRequest.getDefaultInstance()));
        assertEquals(ErrorReason.OVERLOADED, GrpcErrors.detail(refusal).getReason());
    }

    /** The forwarder of a follower gets its batches in the same way as this service. */
    @Test
    void thePauseIsTakenOffTheTimeoutsInABatch() throws Exception {
        var put = PipelineOperation.newBuilder().setPut(PutRequest.getDefaultInstance());
        var batch =
                PipelineRequest.newBuilder()
                        .addOperations(put)
                        .addOperations(put.setTimeoutMs(TimeUnit.MINUTES.toMillis(9)))
                        .addOperations(put.setTimeoutMs(TimeUnit.MINUTES.toMillis(20) + 59_999));
        KvGrpc.newStub(channel).pipeline(Observers.of(_ -> {}, _ -> {})).onNext(batch.build());

        PipelineRequest left = received.get(60, TimeUnit.SECONDS);
        assertFalse(left.getOperations(0).hasTimeoutMs());
        assertEquals(0, WriteTimeouts.nanos(left.getOperations(1)));
        assertEquals(10, TimeUnit.MILLISECONDS.toMinutes(left.getOperations(2).getTimeoutMs()));
    }

    private final class Service extends KvGrpc.KvImplBase {
        @Override
        public StreamObserver<PipelineRequest> pipeline(
                StreamObserver<PipelineResponse> responses) {
            return Observers.of(received::complete, _ -> {});
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> responses) {
            served.incrementAndGet();
            Responses.send(responses, PutResponse.getDefaultInstance());
        }

        @Override
        public void get(GetRequest request, StreamObserver<GetResponse> responses) {
            served.incrementAndGet();
            Responses.send(responses, GetResponse.getDefaultInstance());
        }
    }
}
