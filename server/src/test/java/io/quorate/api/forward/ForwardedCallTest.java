package io.quorate.api.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.quorate.adapter.tls.PlainPorts;
import io.quorate.call.AccessErrors;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.access.Access;
import io.quorate.peer.TestPeers;
import io.quorate.replica.api.Failure;
import io.quorate.transport.RecordingServerCall;
import io.quorate.transport.TestEventLoop;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** How a forwarded call ends: gRPC must free its buffers, and its client must learn the truth. */
final class ForwardedCallTest {

    private final TestEventLoop loop = new TestEventLoop();
    private final List<String> toLeader = new ArrayList<>();
    private ClientCall.Listener<?> fromLeader;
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
        loop.run(
                () -> {
                    var relay = forward(client);
                    relay.onHalfClose();
                    fromLeader.onClose(ofLeader.getStatus(), ofLeader.getTrailers());
                });
        return GrpcErrors.detail(ends.getFirst()).getReason();
    }

    private void assertAfterARequest(
            Consumer<ForwardedCall<PutRequest, PutResponse>> then, String... expected) {
        loop.run(
                () -> {
                    var relay = forward(new RecordingServerCall());
                    toLeader.clear();
                    relay.onMessage(PutRequest.getDefaultInstance());
                    then.accept(relay);
                    assertEquals(List.of(expected), toLeader);
                });
    }

    private ForwardedCall<PutRequest, PutResponse> forward(
            ServerCall<PutRequest, PutResponse> client) {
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
