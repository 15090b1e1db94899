package io.quorate.api.etcd;

import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.quorate.etcd.Etcd;

/**
 * Forwards an etcd call, untranslated, to a member that has a replica of the call's keyspace. Runs
 * on the event loop.
 */
final class EtcdForwarder {

    private EtcdForwarder() {}

    static <Q, A extends Message> void forward(
            EtcdUnaryCall<Q, A> unary, MethodDescriptor<Q, A> method, Q request) {
        long memberId = unary.call.node().memberId();
        unary.respondWith(
                unary.call
                        .ask(method, request)
                        .thenApply(response -> withMemberId(response, memberId)));
    }

    /**
     * Replaces the member id in a forwarded response's header, because clients expect the id of the
     * member that they called.
     */
    @SuppressWarnings("unchecked") // A message's builder builds the same type.
    private static <A extends Message> A withMemberId(A response, long memberId) {
        var field = response.getDescriptorForType().findFieldByName("header");
        var header =
                ((Etcd.ResponseHeader) response.getField(field)).toBuilder().setMemberId(memberId);
        return (A) response.toBuilder().setField(field, header.build()).build();
    }

    /**
     * Forwards a streaming call. If the replica that serves the stream moves or dies, it is up to
     * the client to reopen the stream.
     */
    static <Q, A> ServerCall.Listener<Q> forward(EtcdCall call, ServerCall<Q, A> stream) {
        MethodDescriptor<Q, A> method = stream.getMethodDescriptor();
        return call.node()
                .dispatcher()
                .<Q, A>handler(call.client().port(), EtcdMethods.spec(method))
                .startCall(stream, call.innerHeaders(method));
    }
}
