package io.quorate.api.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.forward.Forwarder;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.CallerHeader;
import io.quorate.call.AccessErrors;
import io.quorate.call.ApiError;
import io.quorate.call.EtcdError;
import io.quorate.call.GrpcErrors;
import io.quorate.call.memory.CallMeter;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Translates Quorate's errors into etcd's. This interceptor must wrap every interceptor that may
 * refuse a call, so that it translates those refusals too.
 *
 * @param isExcluded whether this node was removed from the cluster, or has lost its disk
 */
record EtcdErrors(Port port, BooleanSupplier isExcluded) implements ServerInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdErrors.class);

    /**
     * The methods that are safe to retry. When the node is overloaded, they fail with UNAVAILABLE,
     * so that clients retry them.
     */
    private static final Set<String> REPEATABLE =
            Set.of(
                    "Range",
                    "Watch",
                    "LeaseKeepAlive",
                    "LeaseTimeToLive",
                    "LeaseLeases",
                    "Leader",
                    "Observe",
                    "MemberList",
                    "Status");

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        CallMeter meter = CallMeter.ofCall();
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        var translated =
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void close(Status status, Metadata trailers) {
                        Status ofEtcd = translate(method, headers, meter, status, trailers);
                        var none = new Metadata();
                        if (port != Port.CLIENTS) none.put(Forwarder.ANSWERED, "");
                        super.close(ofEtcd, none);
                    }
                };
        return next.startCall(translated, headers);
    }

    private Status translate(
            MethodDescriptor<?, ?> method,
            Metadata headers,
            CallMeter meter,
            Status status,
            Metadata trailers) {
        if (status.isOk()) return status;
        // The member that forwarded this call was removed from the cluster. Return the error that
        // makes the client try another member.
        if (AccessErrors.isNotMember(status)) return EtcdAvailability.turnedAway().getStatus();
        ErrorDetail detail = GrpcErrors.detailOf(status.asRuntimeException(trailers));
        String name = method.getBareMethodName();
        // A call with an expired auth token counts as unauthenticated. Unauthenticated calls get
        // little memory, so they easily fail as overloaded. Report the expired token instead of the
        // overload, so that the client signs in again.
        boolean hasEndedToken =
                meter.isUnauthenticated()
                        && EtcdCall.authorization(headers).isPresent()
                        && !name.equals("Authenticate");
        if (hasEndedToken && meter.isOverloaded()) return EtcdError.INVALID_TOKEN.status();
        Optional<EtcdError> error = of(reasonOf(detail), method, headers);
        Status ofEtcd = error.map(EtcdError::status).orElse(status);
        // On a stream, replace "no leader" with a timeout, because etcd's clients never reopen a
        // stream that failed with "no leader". Keep "no leader" only for a client that asked for it
        // with the require-leader header. Ignore that header if this member is shutting down, was
        // removed or has lost its disk: the timeout makes the client try another member.
        boolean isLeaving =
                detail.getReason() == ErrorReason.SHUTTING_DOWN || isExcluded.getAsBoolean();
        boolean mayEnd = EtcdCall.needsLeader(headers) && !isLeaving;
        return !method.getType().serverSendsOneMessage()
                        && !mayEnd
                        && EtcdError.NO_LEADER.is(ofEtcd)
                ? EtcdError.TIMED_OUT.status()
                : ofEtcd;
    }

    /**
     * The error reason to report to etcd clients. This is Quorate's own reason, except when a
     * keyspace was deleted and recreated, and the client asks for a revision of the deleted
     * keyspace. That client gets COMPACTED, which makes it list its keys again.
     */
    static ErrorReason reasonOf(ErrorDetail detail) {
        boolean isOfDeleted =
                detail.getReason() == ErrorReason.KEYSPACE_NOT_FOUND
                        && detail.getCompactedRevision() > 0;
        return isOfDeleted ? ErrorReason.COMPACTED : detail.getReason();
    }

    /**
     * The etcd error for a Quorate error reason. It comes from {@link ApiError}, except for a few
     * reasons whose etcd error depends on the method or the headers.
     */
    private static Optional<EtcdError> of(
            ErrorReason reason, MethodDescriptor<?, ?> method, Metadata headers) {
        String name = method.getBareMethodName();
        if (reason == ErrorReason.OVERLOADED && REPEATABLE.contains(name))
            return Optional.of(EtcdError.TIMED_OUT);
        if (reason == ErrorReason.UNAUTHENTICATED)
            return Optional.of(
                    name.equals("Authenticate")
                            ? EtcdError.WRONG_PASSWORD
                            : unauthenticated(headers));
        // Here INVALID can only mean that the request is too large. Requests that are invalid in
        // other ways were rejected earlier, with etcd's own errors.
        if (reason == ErrorReason.INVALID && "etcdserverpb.KV".equals(method.getServiceName()))
            return Optional.of(EtcdError.TOO_LARGE);
        return ApiError.of(reason).flatMap(ApiError::etcd);
    }

    static EtcdError unauthenticated(Metadata headers) {
        return EtcdCall.authorization(headers).isPresent() || headers.containsKey(CallerHeader.KEY)
                ? EtcdError.INVALID_TOKEN
                : EtcdError.NO_USER;
    }

    static StatusRuntimeException unimplemented(String advice) {
        return Status.UNIMPLEMENTED
                .withDescription("Quorate does not serve this call of etcd: " + advice)
                .asRuntimeException();
    }

    /** The gRPC error for a failure. An unexpected one is logged, and becomes INTERNAL. */
    static StatusRuntimeException status(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof StatusRuntimeException status) return status;
        LOG.error("a call of etcd's API has failed", cause);
        return Status.INTERNAL
                .withDescription("the call has failed; see the member's log")
                .asRuntimeException();
    }

    static boolean has(Throwable failure, ErrorReason reason) {
        return GrpcErrors.detailOf(failure).getReason() == reason;
    }

    /** If the attempt fails with this reason, continues with {@code next} instead. */
    static <T> CompletableFuture<T> fallBack(
            CompletableFuture<T> attempt, ErrorReason reason, Supplier<CompletableFuture<T>> next) {
        return attempt.exceptionallyCompose(
                why -> has(why, reason) ? next.get() : failedFuture(why));
    }

    /** If the attempt fails with this reason, succeeds with {@code result} instead. */
    static <T> CompletableFuture<T> recover(
            CompletableFuture<T> attempt, ErrorReason reason, Supplier<T> result) {
        return fallBack(attempt, reason, () -> completedFuture(result.get()));
    }

    /** If the attempt fails with this reason, fails with {@code status} instead. */
    static <T> CompletableFuture<T> replace(
            CompletableFuture<T> attempt, ErrorReason reason, Status status) {
        return fallBack(attempt, reason, () -> failedFuture(status.asRuntimeException()));
    }
}
