package io.quorate.auth;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.auth.limit.CallUsage;
import io.quorate.auth.limit.RequestCost;
import io.quorate.call.AccessErrors;
import io.quorate.call.memory.CallMeter;
import io.quorate.v1.WatchRequest;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Lets a call and each of its requests through to the service once they are allowed. While the node
 * verifies a token or catches up, what the client sends next waits here, in order. That is at most
 * as much as the service has asked for. On the loop, but services may respond from any thread.
 */
final class GuardedCall<Q, A> extends ServerCall.Listener<Q> {

    private final AccessControl node;
    private final CallAuthorizer authorizer;
    private final EndableCall call;
    private final Context context;
    private final CallMeter meter = CallMeter.ofCall();
    private final Queue<Runnable> held = new ArrayDeque<>();
    private Optional<ServerCall.Listener<Q>> service = Optional.empty();

    /** The only request of a call, which has to stay allowed. */
    private Optional<Object> standingRequest = Optional.empty();

    /** Empty unless limits hold for the caller. */
    private volatile Optional<CallUsage> usage = Optional.empty();

    /** It holds the waiting request, which a cancelled call must let go at once. */
    private RightsSync.Listener afterCatchUp = _ -> {};

    private boolean isWaiting;
    private boolean isDraining;
    private boolean isHalfClosed;
    private boolean missedReady;

    /** Whether the service has learned that the call is over. */
    private boolean isOver;

    GuardedCall(AccessControl node, CallAuthorizer authorizer, ServerCall<Q, A> call) {
        this.node = node;
        this.authorizer = authorizer;
        this.call = new EndableCall(call);
        this.context = Context.current().withValue(Permit.OF_CALL, authorizer.permit());
        this.isWaiting = true;
    }

    /** Starts the service, if the credential and the method allow it. */
    void begin(Credential credential, Metadata headers, ServerCallHandler<Q, A> next) {
        if (isOver) return;
        authorizer.setCredential(credential);
        admit(
                Optional.empty(),
                () -> {
                    context.run(() -> start(headers, next));
                    if (isStream()) node.opened(this);
                    if (missedReady && call.isReady()) onReady();
                });
    }

    /** A call of etcd's API counts as a stranger's until here if this node has lagged. */
    private void start(Metadata headers, ServerCallHandler<Q, A> next) {
        if (authorizer.isIdentified()) meter.setUnauthenticated(false);
        service = Optional.of(next.startCall(call, headers));
    }

    @Override
    public void onMessage(Q request) {
        inOrder(
                () -> {
                    if (isHalfClosed) return;
                    admit(
                            Optional.of(request),
                            () -> {
                                if (!isWithinLimits(request)) return;
                                authorizer.admitted();
                                if (type().clientSendsOneMessage())
                                    standingRequest = Optional.of(request);
                                toService(its -> its.onMessage(request));
                            });
                });
    }

    /** Counts a request toward its user's limits, or else refuses it. */
    private boolean isWithinLimits(Q request) {
        Optional<StatusRuntimeException> excess =
                authorizer.chargeOwnChange().or(() -> chargeUsage(request));
        excess.ifPresent(this::refuse);
        return excess.isEmpty();
    }

    private Optional<StatusRuntimeException> chargeUsage(Q request) {
        if (node.limiter().isEmpty()) return Optional.empty();
        if (usage.isEmpty())
            usage =
                    authorizer
                            .limitedCaller()
                            .map(caller -> node.limiter().orElseThrow().open(caller.user(), call));
        return usage.flatMap(its -> its.admit(request, meter));
    }

    /** A single request is served only now, which its client may have put off for any time. */
    @Override
    public void onHalfClose() {
        inOrder(
                () -> {
                    if (standingRequest.isPresent() && authorizer.isOutdated())
                        admit(standingRequest, this::halfClose);
                    else halfClose();
                });
    }

    private void halfClose() {
        if (isHalfClosed) return;
        isHalfClosed = true;
        toService(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onReady() {
        usage.ifPresent(CallUsage::drained);
        missedReady = service.isEmpty();
        toService(ServerCall.Listener::onReady);
    }

    @Override
    public void onCancel() {
        end(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
        end(ServerCall.Listener::onComplete);
    }

    private void end(Consumer<ServerCall.Listener<Q>> last) {
        toService(last);
        isOver = true;
        held.clear();
        afterCatchUp = _ -> {};
        if (isStream()) node.closed(this);
        usage.ifPresent(CallUsage::ended);
    }

    private void toService(Consumer<ServerCall.Listener<Q>> event) {
        if (isOver || service.isEmpty()) return;
        context.run(() -> event.accept(service.orElseThrow()));
    }

    private void inOrder(Runnable event) {
        if (isWaiting || !held.isEmpty()) held.add(event);
        else if (!isOver) event.run();
    }

    /** This node may lag, so it catches up before it refuses. */
    private void admit(Optional<Object> request, Runnable then) {
        CallAuthorizer.Verdict verdict = authorizer.authorize(request);
        if (verdict instanceof CallAuthorizer.Verdict.Allowed
                || verdict instanceof CallAuthorizer.Verdict.Rejected) {
            conclude(verdict, true, then);
            return;
        }
        isWaiting = true;
        afterCatchUp = isCurrent -> conclude(authorizer.authorize(request), isCurrent, then);
        int bytes = request.map(RequestCost::bytesOf).orElse(0);
        node.sync().catchUp(bytes, this::caughtUp);
    }

    private void caughtUp(boolean isCurrent) {
        RightsSync.Listener next = afterCatchUp;
        afterCatchUp = _ -> {};
        next.caughtUp(isCurrent);
    }

    private void conclude(CallAuthorizer.Verdict verdict, boolean isCurrent, Runnable then) {
        // A service that asks for a request may get it at once, before it has returned.
        isWaiting = true;
        switch (verdict) {
            case CallAuthorizer.Verdict.Allowed() -> then.run();
            case CallAuthorizer.Verdict.Rejected(StatusRuntimeException why) -> refuse(why);
            case CallAuthorizer.Verdict.Refused(StatusRuntimeException why) ->
                    refuse(isCurrent ? why : AccessErrors.notConfirmed());
            case CallAuthorizer.Verdict.Doubtful() -> {
                if (isCurrent) then.run();
                else refuse(AccessErrors.notConfirmed());
            }
        }
        isWaiting = false;
        drain();
    }

    /** Not by recursion, because a client may have sent very many small requests ahead. */
    private void drain() {
        if (isDraining) return;
        isDraining = true;
        while (!isWaiting && !held.isEmpty()) held.remove().run();
        isDraining = false;
    }

    boolean hasExpired() {
        return authorizer.hasExpired();
    }

    /** Ends an open stream that is no longer allowed. Rights only get newer, so that is final. */
    void judgeAgain() {
        if (isWaiting || isOver) return;
        boolean isWatch = standingRequest.filter(WatchRequest.class::isInstance).isPresent();
        switch (isWatch ? authorizer.checkCredential() : authorizer.authorize(standingRequest)) {
            case CallAuthorizer.Verdict.Allowed(), CallAuthorizer.Verdict.Doubtful() -> {}
            case CallAuthorizer.Verdict.Refused(StatusRuntimeException why) -> refuse(why);
            case CallAuthorizer.Verdict.Rejected(StatusRuntimeException why) -> refuse(why);
        }
    }

    /**
     * A refusal says that nothing without a response was done. So a stream of requests ends as if
     * its client had sent no more, and is refused after the service's last response. Before its
     * first request it is refused at once, because the service may take an empty stream for an
     * error.
     */
    void refuse(StatusRuntimeException why) {
        if (isOver) return;
        if (authorizer.isBound() && !type().clientSendsOneMessage()) {
            if (!isHalfClosed) call.lastWord = Optional.of(why);
            halfClose();
        } else {
            call.endNow(why);
            end(ServerCall.Listener::onCancel);
        }
    }

    private boolean isStream() {
        return type() != MethodDescriptor.MethodType.UNARY;
    }

    private MethodDescriptor.MethodType type() {
        return call.getMethodDescriptor().getType();
    }

    /**
     * The call as its service sees it. Once it is refused, it looks cancelled and takes nothing.
     */
    private final class EndableCall extends SimpleForwardingServerCall<Q, A> {

        private Optional<StatusRuntimeException> lastWord = Optional.empty();
        private boolean isClosed;
        private volatile boolean isRefused;

        EndableCall(ServerCall<Q, A> call) {
            super(call);
        }

        synchronized void endNow(StatusRuntimeException why) {
            close(why.getStatus(), why.getTrailers());
            isRefused = true;
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!isRefused) super.sendHeaders(headers);
        }

        @Override
        public synchronized void sendMessage(A response) {
            if (isRefused) return;
            if (usage.isPresent()) usage.get().sent(response);
            super.sendMessage(response);
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (isClosed) return;
            isClosed = true;
            if (status.isOk() && lastWord.isPresent())
                super.close(lastWord.get().getStatus(), lastWord.get().getTrailers());
            else super.close(status, trailers);
        }

        @Override
        public boolean isCancelled() {
            return isRefused || super.isCancelled();
        }
    }
}
