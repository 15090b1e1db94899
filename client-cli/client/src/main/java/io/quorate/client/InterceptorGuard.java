package io.quorate.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;

import java.util.List;
import java.util.concurrent.Executor;

/** Combines a user's interceptors into one that never throws. The last runs first, as in gRPC. */
record InterceptorGuard(List<ClientInterceptor> interceptors, Executor loop)
        implements ClientInterceptor {

    /**
     * What a channel gets in place of a user's interceptors.
     *
     * @param loop runs a task on the event loop, after the current one
     */
    static List<ClientInterceptor> around(List<ClientInterceptor> interceptors, Executor loop) {
        return interceptors.isEmpty()
                ? List.of()
                : List.of(new InterceptorGuard(interceptors, loop));
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new GuardedCall<>(
                loop,
                next,
                wire -> ClientInterceptors.intercept(wire, interceptors).newCall(method, options));
    }
}
