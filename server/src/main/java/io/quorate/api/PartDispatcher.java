package io.quorate.api;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.quorate.api.forward.CallRoute;
import io.quorate.api.forward.Forwarder;
import io.quorate.core.engine.GroupId;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Routes the inner calls (parts) into which the server splits a client's call, one for each
 * partition. The parts are not authenticated, audited or counted, because the {@link Dispatcher}
 * has already done that for the client's call. Runs on the event loop.
 */
public record PartDispatcher(Router router, Forwarder forwarder) {

    /**
     * Returns a handler that routes {@code request} to {@code group}. The handler serves the
     * request on this node, or forwards the request to another node.
     */
    public <Q, A> ServerCallHandler<Q, A> handler(
            GroupId group, MethodDescriptor<Q, A> method, Q request) {
        return (call, headers) -> {
            var served = new ServiceCall<>(call, Context.current(), Runnable::run);
            Supplier<CallRoute<Q, A>> route =
                    () ->
                            router.routeInGroup(
                                    MethodSpecs.of(method),
                                    method,
                                    group,
                                    headers,
                                    Optional.of(request));
            served.start(() -> forwarder.start(route.get(), served, headers), _ -> {});
            return listenerOf(served);
        };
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
