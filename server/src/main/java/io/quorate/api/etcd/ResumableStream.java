package io.quorate.api.etcd;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.quorate.auth.AccessControl;
import io.quorate.auth.SelectedKeyspace;
import io.quorate.call.ApiError;
import io.quorate.call.EtcdError;
import io.quorate.call.GrpcErrors;
import io.quorate.v1.ErrorReason;

/**
 * Chooses the error with which a stream ends, because the error decides whether etcd clients resume
 * the stream. Runs on the event loop.
 *
 * <p>A client should resume if the replica that served the stream has moved or died. There is one
 * exception. A stream that names no keyspace uses its user's default ("home") keyspace. If the
 * user's home has changed, the client must not resume, because it would get a different keyspace.
 */
final class ResumableStream<Q, A> extends SimpleForwardingServerCall<Q, A> {

    private final EtcdNode node;
    private final EtcdCaller caller;
    private boolean isAnswered;

    ResumableStream(ServerCall<Q, A> client, EtcdNode node, EtcdCaller caller) {
        super(client);
        this.node = node;
        this.caller = caller;
    }

    @Override
    public void sendMessage(A response) {
        isAnswered = true;
        super.sendMessage(response);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        AccessControl access = node.dispatcher().access();
        Status resumable =
                isBrokenByReplica(status, trailers) ? EtcdError.TIMED_OUT.status() : status;
        Metadata details = resumable.equals(status) ? trailers : new Metadata();
        if (status.isOk()
                || caller.named().isPresent()
                || !node.first().state.accounts().isEnabled()
                || (node.keyspace().isDefault() && !access.hasHomes())) {
            super.close(resumable, details);
            return;
        }
        // The client named no keyspace, so the stream used the user's default ("home") keyspace.
        // The user might have a different home by now. Bring this node's copy of the users up to
        // date to find out. If the home has changed, end the stream with "permission denied", so
        // that the client does not resume in the wrong keyspace.
        access.sync()
                .catchUp(_ -> {
                    if (isCancelled()) return;
                    if (hasOtherHome(access))
                        delegate().close(EtcdError.DENIED.status(), new Metadata());
                    else delegate().close(resumable, details);
                });
    }

    /**
     * Whether the stream failed because the replica that served it has moved or died. The client
     * should then resume the stream.
     *
     * <p>If the stream was forwarded to another node, any "no leader" error makes the result true.
     * That node also sends this error when its replica has just died or is still starting. When the
     * client reopens the stream, {@link EtcdKeyspaces} waits for a leader.
     */
    private boolean isBrokenByReplica(Status status, Metadata trailers) {
        if (status.isOk()) return false;
        ErrorReason reason = GrpcErrors.detailOf(status.asRuntimeException(trailers)).getReason();
        boolean isNoLeader =
                EtcdError.NO_LEADER.is(status)
                        || ApiError.of(reason)
                                .flatMap(ApiError::etcd)
                                .filter(EtcdError.NO_LEADER::equals)
                                .isPresent();
        if (node.isLocal()) return isNoLeader && !node.group().serves();
        return isNoLeader || (isAnswered && reason == ErrorReason.UNAUTHENTICATED);
    }

    private boolean hasOtherHome(AccessControl access) {
        return access.user(caller.authorization(), caller.remote())
                .map(user -> user.hasHome() ? user.home() : SelectedKeyspace.DEFAULT.id())
                .filter(home -> home != node.keyspace().id())
                .isPresent();
    }
}
