package io.quorate.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCallHandler;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.auth.AccessControl.Port;
import io.quorate.call.GrpcErrors;
import io.quorate.transport.Responses;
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

    private boolean isReady = true;

    private LocalCall<PutRequest, PutResponse> newCall() {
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
                    public boolean isReady() {
                        return isReady;
                    }

                    @Override
                    public void ended(Optional<StatusRuntimeException> failure) {
                        events.add(
                                "ended "
                                        + failure.map(Status::fromThrowable)
                                                .orElse(Status.OK)
                                                .getCode());
                    }
                };
        return new LocalCall<>(
                loop.eventLoop(),
                Context.ROOT,
                TestDispatcher.LOOPBACK,
                KvGrpc.getPutMethod(),
                List.of(tracer),
                caller);
    }

    @Test
    void aCallCountsUntilItsResponsesAreRead() {
        var call = newCall();
        isReady = false;
        call.start(
                ServerCalls.asyncUnaryCall(
                        (_, to) -> Responses.send(to, PutResponse.getDefaultInstance())),
                new Metadata(),
                List.of(PutRequest.getDefaultInstance()));
        loop.runPendingTasks();
        assertEquals(List.of("received", "ended OK"), events);

        isReady = true;
        call.ready();
        loop.runPendingTasks();
        assertEquals(List.of("received", "ended OK", "closed OK"), events);
    }

    @Test
    void aGrpcErrorThatAServiceThrowsIsTheStatusOfItsCall() {
        var access = TestDispatcher.withoutUsers();
        var service =
                new KvGrpc.KvImplBase() {
                    @Override
                    public void put(PutRequest request, StreamObserver<PutResponse> to) {
                        throw GrpcErrors.invalid("no key");
                    }
                };
        var dispatcher =
                TestDispatcher.of(
                        TestDispatcher.NOT_PAUSED, access, List.of(service.bindService()));
        newCall()
                .start(
                        dispatcher.handler(Port.CLIENTS, KvGrpc.getPutMethod()),
                        new Metadata(),
                        List.of(PutRequest.getDefaultInstance()));
        loop.runPendingTasks();
        access.stop();

        assertEquals(List.of("ended INVALID_ARGUMENT", "closed INVALID_ARGUMENT"), events);
    }

    @Test
    void aServiceThatThrowsEndsItsCall() {
        var call = newCall();
        ServerCallHandler<PutRequest, PutResponse> broken =
                ServerCalls.asyncUnaryCall((_, _) -> {
                    throw new IllegalStateException("a bug");
                });

        assertThrows(
                IllegalStateException.class,
                () -> call.start(broken, new Metadata(), List.of(PutRequest.getDefaultInstance())));
        loop.runPendingTasks();

        assertEquals(List.of("ended UNKNOWN", "closed UNKNOWN"), events);
    }
}
