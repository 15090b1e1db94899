package io.quorate.call.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.MethodSpecs;
import io.quorate.api.etcd.EtcdMethods;
import io.quorate.call.GrpcErrors;
import io.quorate.core.engine.GroupId;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.Mvcc;
import io.quorate.peer.TestPeers;
import io.quorate.transport.RecordingServerCall;
import io.quorate.transport.Responses;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.Fence;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.KeyValue;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeaseResponse;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.MultiTxnResponse;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PutResponse;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.UpdateRequest;
import io.quorate.v1.UpdateResponse;
import io.quorate.wire.AuthorizationHeader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A stream of requests to a server with little memory for them. */
final class MemoryLimiterTest {

    private static final int BYTES_MAX = 50_000;
    private static final GroupId LOUD = new GroupId(2);

    /** A quarter of the response budget. */
    private static final ByteString LARGE = ByteString.copyFrom(new byte[16 << 20]);

    private static final Metadata NONE = new Metadata();

    private final CallMemory memory = CallMemory.of(BYTES_MAX, 64 << 20);
    private final BlockingQueue<Object> responses = new LinkedBlockingQueue<>();
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .directExecutor()
                        .addStreamTracerFactory(CallMeter.factory(memory, Runnable::run))
                        .intercept(
                                new MemoryLimiter(
                                        memory,
                                        new GrpcErrors(TestPeers.directory()),
                                        MemoryLimiterTest::isReadOnly))
                        .addService(new Keeper())
                        .addService(new Lister())
                        .addService(new LargeResponses())
                        .addService(RequestMarshaller.useIn(new Locker().bindService()))
                        .build()
                        .start();
        channel =
                NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                        .usePlaintext()
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    /** Grants each lock at revision 7, with its name as the key. */
    private static final class Locker extends LocksGrpc.LocksImplBase {
        @Override
        public void lock(LockRequest request, StreamObserver<LockResponse> response) {
            var header = ResponseHeader.newBuilder().setRevision(7);
            var place = Fence.newBuilder().setKey(request.getName());
            response.onNext(LockResponse.newBuilder().setHeader(header).setFence(place).build());
            response.onCompleted();
        }
    }

    /** Answers each request with the lease that it names. */
    private static final class Keeper extends LeasesGrpc.LeasesImplBase {
        @Override
        public StreamObserver<KeepLeaseRequest> keepAlive(StreamObserver<LeaseResponse> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(KeepLeaseRequest request) {
                    long lease = request.getLease();
                    responses.onNext(LeaseResponse.newBuilder().setLease(lease).build());
                }

                @Override
                public void onError(Throwable gone) {}

                @Override
                public void onCompleted() {
                    responses.onCompleted();
                }
            };
        }
    }

    @Test
    void consumedRequestsOfAStreamNoLongerCount() throws InterruptedException {
        StreamObserver<KeepLeaseRequest> requests = open();
        for (int lease = 1; lease <= 20; lease++) {
            requests.onNext(request(lease, BYTES_MAX / 2));
            assertEquals((long) lease, next());
        }
        assertEquals(0, memory.requests().held());
        assertEquals(1, memory.calls().get());
    }

    @Test
    void theLongHeadersOfOpenCallsCountAgainstTheHeap() {
        CallMemory small = CallMemory.within(1 << 20, 4 << 20);
        var headers = new Metadata();
        headers.put(AuthorizationHeader.KEY, "x".repeat(AuthorizationHeader.TOKEN_BYTES_MAX));
        List<CallMeter> open = new ArrayList<>();
        do {
            var meters = CallMeter.factory(small, Runnable::run);
            open.add((CallMeter) meters.newServerStreamTracer("m", headers));
        } while (!small.hasTooManyCalls(open.getLast()));
        assertEquals(26, small.stats().open());
        open.forEach(call -> call.streamClosed(Status.OK));
        assertEquals(0, small.callsForHeaders().get());
    }

    @Test
    void aStreamWhoseRequestExceedsTheBudgetIsRefused() throws InterruptedException {
        StreamObserver<KeepLeaseRequest> requests = open();
        requests.onNext(request(1, 2 * BYTES_MAX));
        var why = (StatusRuntimeException) next();
        assertEquals(ErrorReason.OVERLOADED, GrpcErrors.detail(why).getReason());
        assertEquals(1, memory.requests().refused());
    }

    @Test
    void underOverloadACompressedRequestIsServedOnlyIfItIsSmall() {
        var _ = memory.requests().acquire(2 * BYTES_MAX);
        var locks = LocksGrpc.newBlockingStub(channel).withCompression("gzip");
        var small = LockRequest.newBuilder().setName(ByteString.copyFrom(new byte[100])).build();
        var large = LockRequest.newBuilder().setName(ByteString.copyFrom(new byte[20_000])).build();

        assertEquals(small.getName(), locks.lock(small).getFence().getKey());
        var why = assertThrows(StatusRuntimeException.class, () -> locks.lock(large));
        assertEquals(ErrorReason.OVERLOADED, GrpcErrors.detail(why).getReason());
    }

    @Test
    void aChangeWhoseResponseExceedsTheBudgetIsReportedAsDoneWithItsRevision() {
        memory.responses().pending(64 << 20);
        var name = ByteString.copyFrom(new byte[2 * ResponseBudget.SMALL_BYTES_MAX]);
        var request = LockRequest.newBuilder().setName(name).build();
        var locks = LocksGrpc.newBlockingStub(channel);
        var why = assertThrows(StatusRuntimeException.class, () -> locks.lock(request));
        ErrorDetail detail = GrpcErrors.detail(why);
        assertEquals(OperationOutcome.DONE, detail.getOutcome());
        assertEquals(7, detail.getReceipt().getRevision());
    }

    /** gRPC never frees the buffer of a unary response unless the call is closed after it. */
    @Test
    void aUnaryAnswerLeavesOnlyWithTheEndOfItsCall() {
        var call = new RecordingServerCall();
        new MemoryLimiter(
                        memory,
                        new GrpcErrors(TestPeers.directory()),
                        MemoryLimiterTest::isReadOnly)
                .interceptCall(
                        call,
                        NONE,
                        (bounded, _) -> {
                            bounded.sendMessage(PutResponse.getDefaultInstance());
                            assertEquals(0, call.sent);
                            bounded.close(Status.OK, NONE);
                            return new ServerCall.Listener<>() {};
                        });
        assertEquals(1, call.sent);
    }

    /** A member refuses some calls by their headers, while their requests are still coming. */
    @Test
    void aCallThatWasRefusedAlreadyIsNotRefusedAgain() throws Exception {
        var tracer = CallMeter.factory(memory, Runnable::run).newServerStreamTracer("m", NONE);
        var call = new RecordingServerCall();
        Context context = tracer.filterContext(Context.ROOT);
        var requests =
                context.call(() ->
                        new MemoryLimiter(
                                        memory,
                                        new GrpcErrors(TestPeers.directory()),
                                        MemoryLimiterTest::isReadOnly)
                                .interceptCall(call, NONE, MemoryLimiterTest::refuse));
        tracer.inboundWireSize(2 * BYTES_MAX);
        requests.onHalfClose();
        assertEquals(List.of(Status.Code.FAILED_PRECONDITION), call.ends);
    }

    private static <Q, A> ServerCall.Listener<Q> refuse(ServerCall<Q, A> call, Metadata headers) {
        call.close(Status.FAILED_PRECONDITION, headers);
        return new ServerCall.Listener<>() {};
    }

    /** Answers with a header that is too large to be sent without a budget. */
    private static final class LargeResponses extends KvGrpc.KvImplBase {

        private static final ResponseHeader HEADER =
                ResponseHeader.newBuilder()
                        .setRevision(7)
                        .setSessionToken(
                                ByteString.copyFrom(new byte[2 * ResponseBudget.SMALL_BYTES_MAX]))
                        .build();

        /** The stream stays open. */
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> responses) {
            CallMeter.ofCall().chargeTo(LOUD);
            responses.onNext(
                    RangeResponse.newBuilder()
                            .addKvs(KeyValue.newBuilder().setValue(LARGE))
                            .build());
        }

        @Override
        public void get(GetRequest request, StreamObserver<GetResponse> responses) {
            Responses.send(responses, GetResponse.newBuilder().setHeader(HEADER).build());
        }

        @Override
        public void update(UpdateRequest request, StreamObserver<UpdateResponse> responses) {
            Responses.send(responses, UpdateResponse.newBuilder().setHeader(HEADER).build());
        }

        @Override
        public void multiTxn(MultiTxnRequest request, StreamObserver<MultiTxnResponse> responses) {
            Responses.send(responses, MultiTxnResponse.newBuilder().setHeader(HEADER).build());
        }
    }

    @Test
    void onlyAReadIsReportedAsNotDoneWhenItsResponseIsDropped() {
        memory.responses().pending(64 << 20);
        var kv = KvGrpc.newBlockingStub(channel);

        assertEquals(
                OperationOutcome.NOT_DONE, outcome(() -> kv.get(GetRequest.getDefaultInstance())));
        assertEquals(
                OperationOutcome.DONE,
                outcome(() -> kv.update(UpdateRequest.getDefaultInstance())));
        assertEquals(
                OperationOutcome.DONE,
                outcome(() -> kv.multiTxn(MultiTxnRequest.getDefaultInstance())));
    }

    /** Sends a large response in the loud group. */
    private static final class Lister extends KVGrpc.KVImplBase {
        @Override
        public void range(Etcd.RangeRequest request, StreamObserver<Etcd.RangeResponse> to) {
            CallMeter.ofCall().chargeTo(LOUD);
            var kv = Mvcc.KeyValue.newBuilder().setValue(LARGE);
            Responses.send(to, Etcd.RangeResponse.newBuilder().addKvs(kv).build());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aResponseCountsAgainstItsGroupUntilItIsRead(boolean isStream) throws InterruptedException {
        ResponseBudget share = memory.responses().shareOf(LOUD);
        ClientCall<?, ?> call =
                isStream
                        ? unread(KvGrpc.getRangeMethod(), RangeRequest.getDefaultInstance())
                        : unread(KVGrpc.getRangeMethod(), Etcd.RangeRequest.getDefaultInstance());
        while (share.mayBeginLarge()) Thread.onSpinWait();
        assertTrue(memory.responses().shareOf(new GroupId(3)).mayBeginLarge());

        call.request(1);
        assertEquals("read", next());
        while (!share.mayBeginLarge()) Thread.onSpinWait();
    }

    private <Q, A> ClientCall<Q, A> unread(MethodDescriptor<Q, A> method, Q request) {
        var call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(A response) {
                        responses.add("read");
                    }
                },
                new Metadata());
        call.sendMessage(request);
        call.halfClose();
        return call;
    }

    private static OperationOutcome outcome(Executable call) {
        return GrpcErrors.detailOf(assertThrows(StatusRuntimeException.class, call)).getOutcome();
    }

    private StreamObserver<KeepLeaseRequest> open() {
        return LeasesGrpc.newStub(channel)
                .keepAlive(
                        new StreamObserver<>() {
                            @Override
                            public void onNext(LeaseResponse response) {
                                responses.add(response.getLease());
                            }

                            @Override
                            public void onError(Throwable why) {
                                responses.add(why);
                            }

                            @Override
                            public void onCompleted() {}
                        });
    }

    private Object next() throws InterruptedException {
        Object response = responses.poll(30, TimeUnit.SECONDS);
        assertTrue(response != null, "no answer within 30 s");
        return response;
    }

    /** With a field that this protocol does not have, as a later client may send. */
    private static KeepLeaseRequest request(long lease, int bytes) {
        var later =
                UnknownFieldSet.Field.newBuilder()
                        .addLengthDelimited(ByteString.copyFrom(new byte[bytes]));
        return KeepLeaseRequest.newBuilder()
                .setLease(lease)
                .setUnknownFields(UnknownFieldSet.newBuilder().addField(99, later.build()).build())
                .build();
    }

    private static boolean isReadOnly(MethodDescriptor<?, ?> method) {
        return method.getFullMethodName().startsWith("quorate.")
                ? MethodSpecs.isReadOnly(method)
                : EtcdMethods.isReadOnly(method);
    }
}
