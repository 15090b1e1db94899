package io.quorate.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.AccessControl;
import io.quorate.call.GrpcErrors;
import io.quorate.transport.Responses;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Real calls to a member that has just been paused for ten minutes. */
final class ExpiredWriteTest {

    private final AtomicInteger served = new AtomicInteger();
    private final AccessControl access = TestDispatcher.withoutUsers();
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        var paused =
                new HeaderChecks(
                        1, Optional::empty, _ -> false, () -> TimeUnit.MINUTES.toNanos(10));
        var dispatcher =
                TestDispatcher.of(
                        paused,
                        access,
                        List.of(this.new Service().bindService()),
                        Optional.empty());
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

    private final class Service extends KvGrpc.KvImplBase {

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
