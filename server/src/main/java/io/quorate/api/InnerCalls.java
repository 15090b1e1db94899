package io.quorate.api;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.netty.channel.EventLoop;
import io.quorate.auth.Permit;
import io.quorate.core.engine.GroupId;

import java.util.List;
import java.util.Optional;

/**
 * Starts the parts of a call that has passed the dispatcher. Each is served or forwarded like a
 * call for its group, but is not authenticated, audited or counted again. Runs on the event loop.
 */
public record InnerCalls(EventLoop loop, Router router) {

    /** Starts a part of the call that has this context. It may end before this method returns. */
    public <Q, A> LocalCall<Q, A> start(
            Context outer,
            GroupId group,
            MethodDescriptor<Q, A> method,
            Q request,
            LocalCall.Caller<A> caller) {
        Context context = Permit.of(outer).in(group).addTo(outer);
        var call = new LocalCall<>(loop, context, Attributes.EMPTY, method, List.of(), caller);
        var served = new ServiceCall<>(call, context);
        call.start(
                (_, headers) -> {
                    served.start(
                            () ->
                                    router.forward(
                                                    MethodSpecs.of(method),
                                                    group,
                                                    served,
                                                    headers,
                                                    Optional.of(request))
                                            .orElseGet(
                                                    () ->
                                                            router.handler(group, method)
                                                                    .startCall(served, headers)),
                            _ -> {});
                    return listenerOf(served);
                },
                new Metadata(),
                List.of(request));
        return call;
    }

    private static <Q> ServerCall.Listener<Q> listenerOf(ServiceCall<Q, ?> served) {
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q request) {
                served.toService(service -> service.onMessage(request));
            }

            @Override
            public void onHalfClose() {
                served.toService(ServerCall.Listener::onHalfClose);
            }

            @Override
            public void onReady() {
                served.ready();
            }

            @Override
            public void onCancel() {
                served.cancelled();
            }

            @Override
            public void onComplete() {
                served.completed();
            }
        };
    }
}
