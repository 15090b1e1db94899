package io.quorate.peer;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.transport.RemoteEnd;

import java.util.Optional;

/** Denies every TLS call at the peer port that lacks a node's certificate. */
public final class NodeCertificateCheck implements ServerInterceptor {

    private static final Context.Key<String> NODE = Context.key("certified-node");

    /** The node named in the caller's certificate, for the current call. Empty without TLS. */
    static Optional<String> certifiedNode() {
        return Optional.ofNullable(NODE.get());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        RemoteEnd caller = RemoteEnd.of(call);
        if (!caller.isEncrypted()) return next.startCall(call, headers);
        if (caller.node().isEmpty()) {
            String why = "this is the peer port, and the certificate names no node of this cluster";
            call.close(Status.PERMISSION_DENIED.withDescription(why), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        Context named = Context.current().withValue(NODE, caller.node().get());
        Context before = named.attach();
        try {
            return next.startCall(call, headers);
        } finally {
            named.detach(before);
        }
    }
}
