package io.quorate.client.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.quorate.client.core.Input;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.client.core.Sent;
import io.quorate.client.internal.call.ErrorDecoder;
import io.quorate.client.internal.loop.ClientLoop;
import io.quorate.v1.MultiplexRequest;
import io.quorate.v1.MultiplexResponse;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.wire.AuthorizationHeader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Which gRPC calls carry a connection's pipelines. The test plays the other end of each call. */
final class MultiplexerTest {

    private static final class RecordedCall<Q, A> extends ClientCall<Q, A> {
        private final String method;
        private final List<Q> sent = new ArrayList<>();
        private Listener<A> listener;

        RecordedCall(String method) {
            this.method = method;
        }

        @SuppressWarnings("unchecked") // The test responds with the method's type.
        void responds(Object response) {
            listener.onMessage((A) response);
        }

        @Override
        public void start(Listener<A> itsListener, Metadata headers) {
            listener = itsListener;
        }

        @Override
        public void sendMessage(Q message) {
            sent.add(message);
        }

        @Override
        public void request(int messages) {}

        @Override
        public void cancel(String message, Throwable cause) {}

        @Override
        public void halfClose() {}
    }

    private final List<RecordedCall<?, ?>> calls = new ArrayList<>();
    private final List<Input> ends = new ArrayList<>();
    private final ClientLoop loop = new ClientLoop(NioIoHandler.newFactory(), Optional.empty());
    private final Multiplexer multiplexer =
            new Multiplexer(
                    new Channel() {
                        @Override
                        public <Q, A> ClientCall<Q, A> newCall(
                                MethodDescriptor<Q, A> method, CallOptions options) {
                            var call = new RecordedCall<Q, A>(method.getBareMethodName());
                            calls.add(call);
                            return call;
                        }

                        @Override
                        public String authority() {
                            return "member";
                        }
                    },
                    loop,
                    List.of());

    @AfterEach
    void stop() {
        loop.shutDown(() -> {});
    }

    /** Runs a task on the loop, and then the tasks that it has queued. */
    private void onLoop(Runnable task) {
        var unused = loop.eventLoop.submit(task).syncUninterruptibly();
        unused = loop.eventLoop.submit(() -> {}).syncUninterruptibly();
    }

    private void sendBatch(int group, String credential) {
        var headers = new Metadata();
        headers.put(AuthorizationHeader.KEY, credential);
        var pipeline = multiplexer.newPipeline(group);
        pipeline.start(
                new ClientCall.Listener<PipelineResponse>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ends.add(
                                ErrorDecoder.read(
                                        status,
                                        trailers,
                                        Sent.MAYBE,
                                        Optional.empty(),
                                        route -> true));
                    }
                },
                headers);
        pipeline.sendMessage(PipelineRequest.getDefaultInstance());
    }

    private boolean shares() {
        return multiplexer.shares(System.nanoTime());
    }

    private List<String> methods() {
        return calls.stream().map(call -> call.method).toList();
    }

    private void probeIsAnswered() {
        sendBatch(1, "a");
        sendBatch(2, "a");
        assertFalse(shares());
        calls.get(2).responds(MultiplexResponse.getDefaultInstance());
        assertTrue(shares());
        calls.clear();
    }

    @Test
    void onlyASecondGroupStartsAProbeAndNoPipelineWaitsForIt() {
        sendBatch(5, "a");
        assertFalse(shares());
        sendBatch(6, "a");
        assertFalse(shares());
        sendBatch(7, "a");
        assertEquals(List.of("Pipeline", "Pipeline", "Multiplex", "Pipeline"), methods());
    }

    @Test
    void theBatchesOfOneTaskAndOneCredentialShareAMessage() {
        probeIsAnswered();
        onLoop(() -> {
            sendBatch(1, "a");
            sendBatch(2, "a");
            sendBatch(3, "b");
        });
        assertEquals(List.of("Multiplex", "Multiplex"), methods());
        assertEquals(
                List.of(4, 2),
                calls.stream()
                        .flatMap(call -> call.sent.stream())
                        .map(request -> ((MultiplexRequest) request).getFramesCount())
                        .toList());
    }

    @Test
    void batchesThatAnOldMemberHasRefusedAreRetriedOnStreamsOfTheirOwn() {
        probeIsAnswered();
        onLoop(() -> sendBatch(1, "a"));
        onLoop(() -> calls.get(0).listener.onClose(Status.UNIMPLEMENTED, new Metadata()));
        var refusal = (Input.Refused) ends.get(0);
        assertEquals(Outcome.NOT_DONE, refusal.outcome());
        assertEquals(Reason.OVERLOADED, refusal.reason());
        sendBatch(1, "a");
        assertEquals(List.of("Multiplex", "Pipeline"), methods());
    }

    @Test
    void aBrokenStreamLeavesTheOutcomeOpen() {
        probeIsAnswered();
        onLoop(() -> sendBatch(1, "a"));
        onLoop(() -> calls.get(0).listener.onClose(Status.UNAVAILABLE, new Metadata()));
        assertEquals(List.of(new Input.Broken(Sent.MAYBE, "unavailable")), ends);
        assertTrue(shares());
    }
}
