package io.quorate.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCallHandler;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCalls;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

final class LocalCallTest {

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final List<String> events = new ArrayList<>();

    @Test
    void aServiceThatThrowsEndsItsCall() {
        var tracer =
                new ServerStreamTracer() {
                    @Override
                    public void streamClosed(Status status) {
                        events.add("closed " + status.getCode());
                    }
                };
        var caller =
                new LocalCall.Caller<PutResponse>() {
                    @Override
                    public void received(PutResponse response) {
                        events.add("received");
                    }

                    @Override
                    public void ended(Optional<StatusRuntimeException> failure) {
                        events.add("ended " + failure.orElseThrow().getStatus().getCode());
                    }
                };
        var call =
                new LocalCall<>(
                        loop.eventLoop(),
                        Context.ROOT,
                        Attributes.EMPTY,
                        KvGrpc.getPutMethod(),
                        List.of(tracer),
                        caller);
        ServerCallHandler<PutRequest, PutResponse> broken =
                ServerCalls.asyncUnaryCall(
                        (_, _) -> {
                            throw new IllegalStateException("a bug");
                        });

        assertThrows(
                IllegalStateException.class,
                () -> call.start(broken, new Metadata(), List.of(PutRequest.getDefaultInstance())));
        loop.runPendingTasks();

        assertEquals(List.of("ended UNKNOWN", "closed UNKNOWN"), events);
    }
}
