package io.quorate.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

import java.util.function.UnaryOperator;

/**
 * Changes how the responses of one method arrive at a client.
 *
 * @param change gets the listener of each attempt as it begins
 */
record ResponseInterceptor<R>(
        MethodDescriptor<?, R> method, UnaryOperator<ClientCall.Listener<R>> change)
        implements ClientInterceptor {

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
            MethodDescriptor<Q, A> called, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(called, options);
        if (!called.equals(method)) return call;
        return new SimpleForwardingClientCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // it is the same method
            public void start(Listener<A> listener, Metadata headers) {
                super.start((Listener<A>) change.apply((Listener<R>) listener), headers);
            }
        };
    }
}
