package io.quorate.api.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.quorate.adapter.tls.PlainPorts;
import io.quorate.api.LocalCall;
import io.quorate.call.AccessErrors;
import io.quorate.call.GrpcErrors;
import io.quorate.call.memory.CallMemory;
import io.quorate.call.memory.CallMeter;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.NodeId;
import io.quorate.core.access.Access;
import io.quorate.core.engine.GroupId;
import io.quorate.peer.TestPeers;
import io.quorate.replica.api.Failure;
import io.quorate.transport.RecordingServerCall;
import io.quorate.transport.TestEventLoop;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KeyValue;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.RangeResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** How a forwarded call ends: gRPC must free its buffers, and its client must learn the truth. */
final class ForwardedCallTest {

    private static final int BUDGET_BYTES = 40 << 20;
    private static final GroupId GROUP = new GroupId(2);

    private final CallMemory memory = CallMemory.of(BUDGET_BYTES, BUDGET_BYTES);
    private final ResponseBudget share = memory.responses().shareOf(GROUP);
    private final TestEventLoop loop = new TestEventLoop();
    private final List<String> toLeader = new CopyOnWriteArrayList<>();
    private ClientCall.Listener<?> fromLeader;
    private ClientStreamTracer wire;
    private boolean isConnected;
    private volatile Optional<StatusRuntimeException> streamEnd = Optional.empty();
    private final ManagedChannel channel =
            NettyChannelBuilder.forAddress("127.0.0.1", 1)
                    .usePlaintext()
                    .intercept(new Recorder())
                    .build();

    @AfterEach
    void stop() {
        channel.shutdownNow();
        loop.close();
    }

    @Test
    void aUnaryRequestLeavesWhenItsClientHasEndedItsSide() {
        assertAfterARequest(ForwardedCall::onHalfClose, "send", "half-close");
    }

    @Test
    void aCancelledCallSendsNoRequestAndTakesAllUnreadAnswers() {
        assertAfterARequest(ForwardedCall::onCancel, "cancel", "request " + Integer.MAX_VALUE);
    }

    @Test
    void theClientOfARemovedMemberIsSentElsewhereAndNotDenied() {
        assertEquals(ErrorReason.NOT_LEADER, reasonAfter(AccessErrors.notMember()));
        assertEquals(ErrorReason.PERMISSION_DENIED, reasonAfter(AccessErrors.of(Access.DENIED)));
    }

    @Test
    void anUnansweredWriteIsNotDoneOnlyIfItNeverLeft() {
        StatusRuntimeException broken = Status.UNAVAILABLE.asRuntimeException(new Metadata());
        assertEquals(ErrorReason.NOT_LEADER, reasonAfter(broken));
        isConnected = true;
        assertEquals(ErrorReason.OUTCOME_UNKNOWN, reasonAfter(broken));
    }

    /** An error of the API would say that the unanswered writes were not done. */
    @Test
    void aStreamOfWritesThatBreaksWhileItIsEndedGetsNoRefusal() {
        inGroup(() ->
                forward(unreadStream(KvGrpc.getPipelineMethod()))
                        .endEarly(new Failure.ShuttingDown()));
        loop.run(() -> fromLeader.onClose(Status.UNAVAILABLE, new Metadata()));

        assertEquals(Status.Code.UNAVAILABLE, streamEnd.orElseThrow().getStatus().getCode());
        assertEquals(
                ErrorDetail.getDefaultInstance(), GrpcErrors.detailOf(streamEnd.orElseThrow()));
    }

    /** What the client learns if the leader ends the call so. */
    private ErrorReason reasonAfter(StatusRuntimeException ofLeader) {
        List<StatusRuntimeException> ends = new ArrayList<>();
        var client =
                new SimpleForwardingServerCall<PutRequest, PutResponse>(new RecordingServerCall()) {
                    @Override
                    public void close(Status status, Metadata trailers) {
                        ends.add(status.asRuntimeException(trailers));
                    }
                };
        loop.run(() -> {
            var relay = forward(client);
            relay.onHalfClose();
            fromLeader.onClose(ofLeader.getStatus(), ofLeader.getTrailers());
        });
        return GrpcErrors.detail(ends.getFirst()).getReason();
    }

    private void assertAfterARequest(
            Consumer<ForwardedCall<PutRequest, PutResponse>> then, String... expected) {
        loop.run(() -> {
            var relay = forward(new RecordingServerCall());
            toLeader.clear();
            relay.onMessage(PutRequest.getDefaultInstance());
            then.accept(relay);
            assertEquals(List.of(expected), toLeader);
        });
    }

    /** Runs a step on the loop, in a call of a group that this member forwards. */
    private void inGroup(Runnable step) {
        var tracer =
                CallMeter.factory(memory, loop.loop).newServerStreamTracer("m", new Metadata());
        Context call = tracer.filterContext(Context.ROOT);
        CallMeter.of(call).chargeTo(GROUP);
        isConnected = true;
        loop.run(call.wrap(step));
    }

    @Test
    void aLargeResponseStaysAtTheLeaderUntilTheOneBeforeIsPassedOn() {
        var large = BytesValue.of(ByteString.copyFrom(new byte[BUDGET_BYTES / 4]));
        Runnable announce =
                () -> {
                    forward(new RecordingServerCall());
                    fromLeader.onHeaders(LargeResponseHeader.of(large));
                };
        inGroup(announce);
        ClientCall.Listener<?> first = fromLeader;
        inGroup(announce);
        loop.run(memory.responses()::tick);
        assertEquals(List.of("request 1"), toLeader);

        loop.run(() -> first.onClose(Status.OK, new Metadata()));
        loop.run(memory.responses()::tick);
        assertEquals(List.of("request 1", "request 1"), toLeader);
    }

    @Test
    void aResponseThatArrivesInPartsIsDroppedWhenTheBuffersAreOverTheBudget() {
        inGroup(() -> forward(new RecordingServerCall()));
        loop.run(() -> wire.inboundWireSize(1 << 20));
        assertEquals(List.of(), toLeader);

        ByteBuf others = memory.buffers().directBuffer(BUDGET_BYTES * 3 / 2);
        try {
            loop.run(() -> wire.inboundWireSize(1));
            assertEquals(List.of("half-close", "cancel", "request " + Integer.MAX_VALUE), toLeader);

            toLeader.clear();
            inGroup(() -> forward(new RecordingServerCall()));
            loop.run(() -> wire.inboundWireSize(1 << 10));
            assertEquals(List.of(), toLeader, "a small response takes little memory");
        } finally {
            others.release();
        }
    }

    @Test
    @SuppressWarnings("unchecked") // It is the listener of this call.
    void aSuccessThatOvertakesTheCancellationDoesNotHideALostResponse() {
        inGroup(() -> {
            var relay = forward(unreadStream(KvGrpc.getPutMethod()));
            relay.onHalfClose();
            relay.abandon();
            ((ClientCall.Listener<PutResponse>) fromLeader)
                    .onMessage(PutResponse.getDefaultInstance());
            fromLeader.onClose(Status.OK, new Metadata());
        });

        assertEquals(
                ErrorReason.OUTCOME_UNKNOWN,
                GrpcErrors.detail(streamEnd.orElseThrow()).getReason());
    }

    @Test
    void aStreamEndsIfThereIsNoRoomForItsResponse() {
        share.pending(BUDGET_BYTES);
        inGroup(this::relayPageToAClientThatDoesNotRead);
        assertEquals(List.of("cancel", "request " + Integer.MAX_VALUE), toLeader);
        loop.run(() -> fromLeader.onClose(Status.CANCELLED, new Metadata()));
        assertEquals(
                ErrorReason.OVERLOADED, GrpcErrors.detail(streamEnd.orElseThrow()).getReason());
    }

    /** The leader would otherwise fill the stream's window at this member. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void anUnreadStreamEndsOnceRoomIsShort() {
        inGroup(this::relayPageToAClientThatDoesNotRead);
        assertEquals(List.of(), toLeader);
        share.pending(BUDGET_BYTES);
        while (!toLeader.contains("cancel")) loop.run(() -> {});
    }

    @SuppressWarnings("unchecked") // It is the listener of this call.
    private void relayPageToAClientThatDoesNotRead() {
        forward(unreadStream(KvGrpc.getRangeMethod())).markAsRead();
        var kv = KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[10_000]));
        ((ClientCall.Listener<RangeResponse>) fromLeader)
                .onMessage(RangeResponse.newBuilder().addKvs(kv).build());
    }

    private <Q, A> ServerCall<Q, A> unreadStream(MethodDescriptor<Q, A> method) {
        return new LocalCall<>(
                loop.loop,
                Context.ROOT,
                Attributes.EMPTY,
                method,
                List.of(),
                new LocalCall.Caller<A>() {
                    @Override
                    public void received(A response) {}

                    @Override
                    public void ended(Optional<StatusRuntimeException> failure) {
                        streamEnd = failure;
                    }

                    @Override
                    public boolean isReady() {
                        return false;
                    }
                });
    }

    private <Q, A> ForwardedCall<Q, A> forward(ServerCall<Q, A> client) {
        var channels =
                new ForwardingChannels(loop.loop, 1, ByteBufAllocator.DEFAULT, PlainPorts.DIALLER);
        var way = new ForwardingChannels.Target(new NodeId("n1"), channel);
        var failures = new GrpcErrors(TestPeers.directory());
        var notLeader = new Failure.NotLeader(Optional.of(way.leader()));
        return new ForwardedCall<>(
                channels, client, new Metadata(), way, failures, () -> failures.of(notLeader));
    }

    /** Takes the calls in place of the channel, which therefore never connects. */
    private final class Recorder implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(
                MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            var stream = ClientStreamTracer.StreamInfo.newBuilder().build();
            wire =
                    options.getStreamTracerFactories()
                            .getFirst()
                            .newClientStreamTracer(stream, new Metadata());
            if (isConnected) wire.streamCreated(Attributes.EMPTY, new Metadata());
            return new ClientCall<>() {
                @Override
                public void start(Listener<A> responses, Metadata headers) {
                    fromLeader = responses;
                }

                @Override
                public void request(int responses) {
                    toLeader.add("request " + responses);
                }

                @Override
                public void cancel(String why, Throwable cause) {
                    toLeader.add("cancel");
                }

                @Override
                public void halfClose() {
                    toLeader.add("half-close");
                }

                @Override
                public void sendMessage(Q request) {
                    toLeader.add("send");
                }
            };
        }
    }
}
