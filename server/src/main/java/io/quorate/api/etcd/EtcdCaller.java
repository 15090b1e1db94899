package io.quorate.api.etcd;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.quorate.auth.AccessControl;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.CallAuthorizer;
import io.quorate.auth.CallerHeader;
import io.quorate.core.engine.GroupId;
import io.quorate.transport.RemoteEnd;
import io.quorate.v1.AccessPolicy;
import io.quorate.wire.AuthorizationHeader;
import io.quorate.wire.KeyspaceHeader;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The caller of an etcd API call, and the port at which the call arrived.
 *
 * @param connection the addresses and the certificate of the client, or of the member that
 *     forwarded the call
 * @param forwardedBy the original client's user, if another member forwarded the call. The
 *     forwarding member sends that user in a header. Empty if the client called directly
 * @param portKeyspace the keyspace to which the port is dedicated, if any
 * @param named the keyspace named in the call's header, or else {@code portKeyspace}
 */
record EtcdCaller(
        Port port,
        Attributes connection,
        Optional<String> authorization,
        Optional<String> forwardedBy,
        Optional<String> portKeyspace,
        Optional<String> named,
        boolean needsLeader) {

    static EtcdCaller of(Port port, ServerCall<?, ?> call, Metadata headers, KeyspacePorts ports) {
        boolean isOfClient = port == Port.CLIENTS;
        Optional<String> ofPort = isOfClient ? ports.keyspaceOf(call) : Optional.empty();
        Optional<String> ofHeader = Optional.ofNullable(headers.get(KeyspaceHeader.KEY));
        return new EtcdCaller(
                port,
                call.getAttributes(),
                EtcdCall.authorization(headers),
                isOfClient ? Optional.empty() : Optional.ofNullable(headers.get(CallerHeader.KEY)),
                ofPort,
                ofHeader.or(() -> ofPort),
                EtcdCall.needsLeader(headers));
    }

    /** Creates gRPC headers that carry the caller's credential, in the format of Quorate's API. */
    Metadata headers() {
        var headers = new Metadata();
        if (authorization.isPresent()) headers.put(AuthorizationHeader.KEY, authorization.get());
        if (forwardedBy.isPresent()) headers.put(CallerHeader.KEY, forwardedBy.get());
        return headers;
    }

    /**
     * Authenticates the caller, and completes with the authorizer for its call to {@code group}.
     */
    CompletableFuture<CallAuthorizer> authenticate(AccessControl access, GroupId group) {
        Metadata headers = headers();
        CallAuthorizer authorizer =
                access.authorizer(port, AccessPolicy.ACCESS_SIGNED_IN, group, remote(), headers);
        var read = new CompletableFuture<CallAuthorizer>();
        if (authorizer.authenticateAtOnce(headers)) read.complete(authorizer);
        else
            authorizer.authenticate(
                    headers, read::completeExceptionally, () -> read.complete(authorizer));
        return read;
    }

    RemoteEnd remote() {
        return RemoteEnd.of(connection);
    }
}
