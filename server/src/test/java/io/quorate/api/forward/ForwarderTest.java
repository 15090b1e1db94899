package io.quorate.api.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.tls.PlainPorts;
import io.quorate.api.Dispatcher;
import io.quorate.api.GroupCalls;
import io.quorate.api.MethodSpecs;
import io.quorate.api.TestDispatcher;
import io.quorate.auth.AccessControl;
import io.quorate.call.GrpcErrors;
import io.quorate.call.memory.CallMemory;
import io.quorate.call.memory.CallMeter;
import io.quorate.call.memory.MemoryLimiter;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.peer.TestPeers;
import io.quorate.transport.ConnectionTracker;
import io.quorate.transport.RecordingServerCall;
import io.quorate.transport.Sockets;
import io.quorate.transport.TestEventLoop;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PipelineResult;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.wire.KeyspaceHeader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A follower with little memory for requests, which forwards streams to a leader. */
final class ForwarderTest {

    private static final int BYTES_MAX = 2_000;
    private static final int MESSAGE_BYTES_MAX = 20_000;

    private final TestEventLoop loop = new TestEventLoop();
    private final CallMemory memory = CallMemory.of(BYTES_MAX, 64 << 20);
    private final BlockingQueue<PipelineRequest> forwarded = new LinkedBlockingQueue<>();
    private final BlockingQueue<Object> responses = new LinkedBlockingQueue<>();
    private final BlockingQueue<Metadata> forwardedHeaders = new LinkedBlockingQueue<>();
    private final AccessControl access = TestDispatcher.withoutUsers();
    private Server leader;
    private Member member;
    private ForwardingChannels line;
    private Dispatcher dispatcher;
    private Server follower;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        leader =
                onLoopback()
                        .addService(new Leader())
                        .intercept(new HeaderRecorder())
                        .build()
                        .start();
        member =
                new Member(
                        new NodeId("n1"),
                        "127.0.0.1:" + leader.getPort(),
                        OptionalLong.empty(),
                        Member.Suffrage.VOTER,
                        Member.Suffrage.VOTER);
        line = new ForwardingChannels(loop.loop, 1, memory.buffers(), PlainPorts.DIALLER);
        var failures = new GrpcErrors(TestPeers.directory());
        dispatcher =
                TestDispatcher.of(
                        TestDispatcher.NOT_PAUSED,
                        access,
                        loop.loop,
                        line,
                        TestDispatcher.Cluster.ALONE);
        var services = List.of(new KvGrpc.KvImplBase() {}.bindService());
        dispatcher
                .router()
                .add(
                        GroupId.FIRST,
                        new GroupCalls(services, () -> Optional.of(member), () -> true, () -> {}));
        follower =
                onLoopback()
                        .bossEventLoopGroup(loop.loop)
                        .workerEventLoopGroup(loop.loop)
                        .channelFactory(() ->
                                Sockets.server(new ConnectionTracker(1, _ -> {}, () -> false)))
                        .directExecutor()
                        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                        .addStreamTracerFactory(CallMeter.factory(memory, loop.loop))
                        .intercept(new MemoryLimiter(memory, failures, MethodSpecs::isReadOnly))
                        .addService(
                                dispatcher.bind(
                                        AccessControl.Port.CLIENTS, KvGrpc.getServiceDescriptor()))
                        .build()
                        .start();
        channel =
                NettyChannelBuilder.forAddress("127.0.0.1", follower.getPort())
                        .usePlaintext()
                        .build();
    }

    private static NettyServerBuilder onLoopback() {
        return NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        follower.shutdownNow();
        loop.run(line::close);
        leader.shutdownNow();
        access.stop();
        loop.close();
    }

    private final class HeaderRecorder implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            forwardedHeaders.add(headers);
            return next.startCall(call, headers);
        }
    }

    /** Does the operations of a stream, and answers them when its last batch has come. */
    private final class Leader extends KvGrpc.KvImplBase {
        @Override
        public StreamObserver<PipelineRequest> pipeline(
                StreamObserver<PipelineResponse> responses) {
            var done = PipelineResponse.newBuilder();
            return new StreamObserver<>() {
                @Override
                public void onNext(PipelineRequest batch) {
                    done.addResults(PipelineResult.getDefaultInstance());
                    forwarded.add(batch);
                }

                @Override
                public void onError(Throwable gone) {}

                @Override
                public void onCompleted() {
                    responses.onNext(done.build());
                    responses.onCompleted();
                }
            };
        }
    }

    @Test
    void aStreamIsRefusedOnlyAfterTheResponsesToWhatTheLeaderGot() throws InterruptedException {
        StreamObserver<PipelineRequest> requests = open();
        requests.onNext(put(10));
        assertTrue(forwarded.poll(30, TimeUnit.SECONDS) != null, "nothing handed on within 30 s");
        requests.onNext(put(5 * BYTES_MAX));
        assertEquals(2, ((PipelineResponse) next()).getResultsCount());
        assertIsRefused(ErrorReason.OVERLOADED);
    }

    @Test
    void aFollowerThatStopsEndsAStreamAfterTheResponsesToWhatTheLeaderGot()
            throws InterruptedException {
        StreamObserver<PipelineRequest> requests = open();
        requests.onNext(put(10));
        assertTrue(forwarded.poll(30, TimeUnit.SECONDS) != null, "nothing handed on within 30 s");
        loop.run(dispatcher::stop);
        requests.onNext(put(10));
        assertEquals(1, ((PipelineResponse) next()).getResultsCount());
        assertIsRefused(ErrorReason.SHUTTING_DOWN);
    }

    @Test
    void theFirstBatchOfAStreamMayExceedTheBudget() throws InterruptedException {
        open().onNext(put(5 * BYTES_MAX));
        assertEquals(1, ((PipelineResponse) next()).getResultsCount());
        assertIsRefused(ErrorReason.OVERLOADED);
    }

    @Test
    void aRequestThatIsTooLongEndsNoOtherCallOfItsClient() throws InterruptedException {
        StreamObserver<PipelineRequest> other = open();
        other.onNext(put(10));
        StreamObserver<PipelineRequest> requests = open();
        requests.onNext(put(10));
        for (int i = 0; i < 2; i++) assertTrue(forwarded.poll(30, TimeUnit.SECONDS) != null);
        requests.onNext(put(2 * MESSAGE_BYTES_MAX));
        assertTrue(next() instanceof StatusRuntimeException);
        other.onCompleted();
        assertEquals(1, ((PipelineResponse) next()).getResultsCount());
        assertEquals("completed", next());
    }

    @Test
    void aReplicaLearnsTheKeyspaceThatTheClientNamed() throws InterruptedException {
        var route =
                new CallRoute.Replica<PutRequest, PutResponse>(
                        new GroupId(2), member, ReplicaSet.of(1, Members.NONE), false, false);
        var headers = new Metadata();
        headers.put(KeyspaceHeader.KEY, "orders");
        loop.run(() -> {
            var put = dispatcher.forwarder().start(route, new RecordingServerCall(), headers);
            put.onMessage(PutRequest.getDefaultInstance());
            put.onHalfClose();
        });

        Metadata arrived = forwardedHeaders.poll(30, TimeUnit.SECONDS);
        assertTrue(arrived != null, "nothing handed on within 30 s");
        assertEquals("orders", arrived.get(KeyspaceHeader.KEY));
    }

    private void assertIsRefused(ErrorReason reason) throws InterruptedException {
        var why = (StatusRuntimeException) next();
        assertEquals(reason, GrpcErrors.detail(why).getReason());
    }

    private StreamObserver<PipelineRequest> open() {
        return KvGrpc.newStub(channel)
                .pipeline(
                        new StreamObserver<>() {
                            @Override
                            public void onNext(PipelineResponse response) {
                                responses.add(response);
                            }

                            @Override
                            public void onError(Throwable why) {
                                responses.add(why);
                            }

                            @Override
                            public void onCompleted() {
                                responses.add("completed");
                            }
                        });
    }

    private Object next() throws InterruptedException {
        Object response = responses.poll(30, TimeUnit.SECONDS);
        assertTrue(response != null, "no answer within 30 s");
        return response;
    }

    private static PipelineRequest put(int bytes) {
        var put = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[bytes]));
        return PipelineRequest.newBuilder()
                .addOperations(PipelineOperation.newBuilder().setPut(put))
                .build();
    }
}
