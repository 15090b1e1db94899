package io.quorate.api;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.quorate.api.MethodSpec.Target;
import io.quorate.api.forward.CallRoute;
import io.quorate.api.forward.Forwarder;
import io.quorate.auth.AccessControl;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.CallAuthorizer;
import io.quorate.auth.CallAuthorizer.Verdict;
import io.quorate.auth.SelectedKeyspace;
import io.quorate.auth.limit.RequestCost;
import io.quorate.call.AccessErrors;
import io.quorate.call.CallListener.Shape;
import io.quorate.call.WriteTimeouts;
import io.quorate.call.memory.CallMeter;
import io.quorate.core.engine.GroupId;
import io.quorate.transport.RemoteEnd;
import io.quorate.transport.Responses;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.WatchRequest;

import java.util.Optional;

/**
 * Authenticates, authorizes, limits and routes every call: those of Quorate's gRPC API, of the HTTP
 * API and of the console, and etcd calls after their translation to Quorate's API. The steps run in
 * this order:
 *
 * <ol>
 *   <li>When the call opens: check its headers, begin its audit record, authenticate the caller,
 *       select the keyspace, authorize the method, and start reading.
 *   <li>For each request: choose the consensus group, authorize the request, apply the user's and
 *       the stream's limits, and accept the request.
 *   <li>Once per call: ask the {@link Router} where the call is to be served, and start it there.
 *       For a unary call, this happens when the client has finished sending. For a stream, it
 *       happens at once, or on the first request if the route depends on that request.
 * </ol>
 *
 * <p>The call then reaches the service method of the same name in the chosen group. For example, a
 * put reaches {@code api.kv.KvService.put}. Runs on the event loop.
 */
public record Dispatcher(
        HeaderChecks checks, AccessControl access, Router router, Forwarder forwarder) {

    /** Defines a gRPC service for one port, with every method handled by this dispatcher. */
    public ServerServiceDefinition bind(Port port, ServiceDescriptor service) {
        var bound = ServerServiceDefinition.builder(service);
        for (MethodDescriptor<?, ?> method : service.getMethods())
            bound.addMethod(bind(port, method));
        return bound.build();
    }

    private <Q, A> ServerMethodDefinition<Q, A> bind(Port port, MethodDescriptor<Q, A> method) {
        return ServerMethodDefinition.create(method, handler(port, method));
    }

    /** The gRPC handler that dispatches all calls of one method at one port. */
    public <Q, A> ServerCallHandler<Q, A> handler(Port port, MethodDescriptor<Q, A> method) {
        return handler(port, MethodSpecs.of(method));
    }

    public <Q, A> ServerCallHandler<Q, A> handler(Port port, MethodSpec<Q> spec) {
        return (call, headers) -> {
            CallAuthorizer authorizer;
            try {
                checks.check(spec, headers);
                GroupId group = RoutingHeaders.group(headers);
                RemoteEnd remote = RemoteEnd.of(call);
                authorizer = access.authorizer(port, spec.policy(), group, remote, headers);
            } catch (StatusRuntimeException refusal) {
                return Responses.refuse(call, refusal);
            }
            var selection = new KeyspaceSelection(spec, port, headers, access);
            ServerCallHandler<Q, A> dispatch =
                    (audited, _) ->
                            new Dispatch<>(port, spec, authorizer, selection, audited, headers)
                                    .open();
            return spec.is(MethodSpec.Trait.OF_ETCD)
                    ? dispatch.startCall(call, headers)
                    : selection.filling(authorizer.audit(call, headers, dispatch));
        };
    }

    /** Stops serving a group that was deleted or has moved away. */
    public void remove(GroupId group) {
        forwarder.endStreamsToLeaderOf(group);
        router.remove(group);
    }

    /**
     * Ends all streaming calls, both those that local groups serve and those forwarded to other
     * members. Each stream first sends its pending responses.
     */
    public void stop() {
        router.stop();
        forwarder.stop();
    }

    /**
     * The state of one call as it passes through the dispatcher's steps. Once a step refuses the
     * call, the remaining steps are skipped.
     */
    private final class Dispatch<Q, A> extends ServerCall.Listener<Q>
            implements AccessControl.OpenStream {

        private final Port port;
        private final MethodSpec<Q> spec;
        private final MethodType type;
        private final CallAuthorizer authorizer;
        private final KeyspaceSelection selection;
        private final ServiceCall<Q, A> call;
        private final Metadata headers;
        private final CallMeter meter = CallMeter.ofCall();
        private final StepQueue steps = new StepQueue();

        /**
         * The call's first request, kept until it is passed to the service. A server-streaming call
         * keeps the request until the call ends, so that the request can be authorized again when
         * permissions change.
         */
        private Optional<Q> first = Optional.empty();

        /**
         * Whether the last {@link #catchUp} for this call succeeded in bringing this node's copy of
         * the users and keyspaces up to date.
         */
        private boolean hasCaughtUp;

        private boolean isHalfClosed;
        private boolean isOver;

        Dispatch(
                Port port,
                MethodSpec<Q> spec,
                CallAuthorizer authorizer,
                KeyspaceSelection selection,
                ServerCall<Q, A> call,
                Metadata headers) {
            this.port = port;
            this.spec = spec;
            this.type = spec.method().getType();
            this.authorizer = authorizer;
            this.selection = selection;
            this.call =
                    new ServiceCall<>(
                            call,
                            authorizer.permit().addTo(Context.current()),
                            authorizer::prepareRetry);
            this.headers = headers;
        }

        /**
         * Authenticates and authorizes a new call, and starts reading its requests. A caller who
         * may not use the method is refused before any request is read.
         */
        Dispatch<Q, A> open() {
            steps.run(
                    this::authenticate,
                    this::selectKeyspace,
                    () -> authorize(Optional.empty()),
                    this::startReading);
            return this;
        }

        /** Authorizes one request, checks it against the limits, and accepts it. */
        @Override
        public void onMessage(Q request) {
            // Estimate when the request arrived. If the event loop has just stalled, as in a
            // garbage collection, the request may have waited in its socket for the whole stall.
            long arrivedNanos = System.nanoTime() - checks.pausedNanos().getAsLong();
            steps.run(
                    () -> chooseGroup(request),
                    () -> authorize(Optional.of(request)),
                    () -> limit(request),
                    () -> accept(withTimeLeft(request, arrivedNanos)));
        }

        /**
         * Called when the client has sent all its requests. Starts the call if it has not started.
         */
        @Override
        public void onHalfClose() {
            steps.run(this::authorizeAgainIfOutdated, this::halfClose);
        }

        private void authenticate() {
            if (authorizer.authenticateAtOnce(headers)) return;
            steps.pause();
            authorizer.authenticate(headers, this::refuse, steps::resume);
        }

        /**
         * Selects the keyspace to use for requests that do not name a keyspace. The choice comes
         * from a header of the call, or else is the user's default ("home") keyspace. The keyspace
         * determines which consensus group serves the call.
         */
        private void selectKeyspace() {
            if (!selection.isPossible()) return;
            steps.pause();
            authorizer
                    .selector()
                    .select(
                            selection.name(),
                            this::refuse,
                            found -> {
                                steps.insert(() -> selected(found));
                                steps.resume();
                            });
        }

        private void selected(Optional<SelectedKeyspace> found) {
            if (found.isPresent()) {
                SelectedKeyspace keyspace = found.get();
                GroupId group = Router.groupOf(authorizer.group(), keyspace.group(), headers);
                authorizer.setGroup(group);
                if (port == Port.CLIENTS && !keyspace.isDefault() && keyspace.group().equals(group))
                    meter.countFor(keyspace.name(), access.calls(), Shape.of(spec.method()));
            }
            selection.set(found, authorizer.group());
        }

        private void startReading() {
            // Unauthenticated calls have stricter memory limits. Lift those limits now if the
            // caller is identified. Even an etcd call with a valid credential can begin as
            // unauthenticated, if this node lags behind the leader and does not know the credential
            // yet.
            if (authorizer.isIdentified()) meter.setUnauthenticated(false);
            meter.chargeTo(authorizer.group());
            if (type != MethodType.UNARY) access.opened(this);
            // If the method takes only one request, ask gRPC for two, so that the service can see a
            // second request and reject the call.
            if (type.clientSendsOneMessage()) call.request(2);
            else if (router.needsFirstRequest(port, spec, authorizer.group(), headers))
                call.prefetch();
            else serve();
        }

        /**
         * If the call's first request names a keyspace, assigns the call to the group that stores
         * that keyspace.
         */
        private void chooseGroup(Q request) {
            Optional<StatusRuntimeException> misrouted = selection.whyMustBeNamed();
            if (misrouted.isPresent()) {
                refuse(misrouted.get());
                return;
            }
            if (port == Port.PEERS || authorizer.isBound()) return;
            Target target = RoutingHeaders.targetOf(spec, request, headers);
            if (target.keyspaces().isEmpty()) return;
            Runnable choose = () -> authorizer.setGroup(router.groupOf(target));
            if (router.isUnknown(target)) catchUp(0, choose);
            else choose.run();
        }

        /**
         * Authorizes the call, and a request if one is given. This node's copy of the permissions
         * may be out of date. So before refusing a call for lack of permission, the node catches up
         * with the leader and checks again.
         */
        private void authorize(Optional<Q> request) {
            Verdict verdict = verdict(request);
            if (verdict instanceof Verdict.Allowed || verdict instanceof Verdict.Rejected)
                enforce(verdict, true);
            else
                catchUp(
                        request.map(RequestCost::bytesOf).orElse(0),
                        () -> enforce(verdict(request), hasCaughtUp));
        }

        private Verdict verdict(Optional<Q> request) {
            return authorizer.authorize(request, spec.permissions());
        }

        /**
         * Refuses the call unless the authorization verdict allows it. {@code isCurrent} tells
         * whether the verdict is based on up-to-date permissions.
         */
        private void enforce(Verdict verdict, boolean isCurrent) {
            switch (verdict) {
                case Verdict.Allowed() -> {}
                case Verdict.Rejected(StatusRuntimeException why) -> refuse(why);
                case Verdict.Refused(StatusRuntimeException why) ->
                        refuse(isCurrent ? why : AccessErrors.notConfirmed());
                case Verdict.Doubtful() -> {
                    if (!isCurrent) refuse(AccessErrors.notConfirmed());
                }
            }
        }

        /**
         * Pauses the call while this node updates its copy of the users and keyspaces from the
         * leader of the metadata group (group 1). Then runs {@code then}, whether or not the update
         * succeeded.
         */
        private void catchUp(int heldBytes, Runnable then) {
            steps.pause();
            steps.insert(then);
            access.sync()
                    .catchUp(
                            heldBytes,
                            isCurrent -> {
                                hasCaughtUp = isCurrent;
                                steps.resume();
                            });
        }

        private void limit(Q request) {
            Optional<StatusRuntimeException> refusal = authorizer.chargeOwnChange();
            if (refusal.isEmpty() && !type.clientSendsOneMessage())
                refusal = router.whyNotInStream(authorizer.group(), request);
            if (refusal.isEmpty()) refusal = chargeUser(request);
            if (refusal.isPresent()) refuse(refusal.get());
        }

        /**
         * Counts a request toward its user's limits. Returns the error to send if the user has
         * reached a limit.
         */
        private Optional<StatusRuntimeException> chargeUser(Q request) {
            if (spec.is(MethodSpec.Trait.OF_ETCD)) return Optional.empty();
            return call.usage(() -> authorizer.openUsage(call))
                    .flatMap(usage -> usage.admit(request, spec.cost(), meter));
        }

        /**
         * Shortens the write timeouts in a batch of operations (a {@code PipelineRequest}) by the
         * time that the batch has already waited on this node. Does so even if the batch will be
         * forwarded to another member. Any other request is returned unchanged.
         */
        @SuppressWarnings("unchecked") // Safe: both input and result are a PipelineRequest.
        private Q withTimeLeft(Q request, long arrivedNanos) {
            return request instanceof PipelineRequest batch
                    ? (Q) WriteTimeouts.after(batch, System.nanoTime() - arrivedNanos)
                    : request;
        }

        /**
         * Passes an authorized request on to the service. For a method that takes only one request,
         * this is delayed until the client signals that it has finished sending (gRPC's
         * half-close).
         */
        private void accept(Q request) {
            authorizer.admitted();
            if (first.isEmpty() && !call.isStarted()) {
                first = Optional.of(request);
                if (!type.clientSendsOneMessage()) serve();
            } else {
                serve();
                call.toService(service -> service.onMessage(request));
            }
        }

        /**
         * Authorizes the call's first request again, if its authorization is out of date. A call
         * with a single request is not served until the client has finished sending. By then, the
         * permissions may have changed, or the token may have expired.
         */
        private void authorizeAgainIfOutdated() {
            if (first.isPresent() && authorizer.isOutdated()) authorize(first);
        }

        private void halfClose() {
            if (isHalfClosed) return;
            isHalfClosed = true;
            steps.close();
            if (call.isStarted()) call.toService(ServerCall.Listener::onHalfClose);
            else serve();
        }

        /**
         * Routes the call, and starts it on this node or on another member. Then passes on what the
         * client has already sent: its first request and its end of stream (half-close), if any.
         * Does nothing if the call has already started.
         */
        private void serve() {
            if (call.isStarted()) return;
            Optional<Q> request = first;
            if (type != MethodType.SERVER_STREAMING) first = Optional.empty();
            call.start(
                    () -> forwarder.start(route(request), call, headers),
                    service -> {
                        if (request.isPresent()) service.onMessage(request.get());
                        if (isHalfClosed) service.onHalfClose();
                    });
        }

        private CallRoute<Q, A> route(Optional<Q> request) {
            return router.route(
                    port, spec, call.getMethodDescriptor(), authorizer.group(), headers, request);
        }

        /**
         * Checks that an open stream is still authorized. For a watch, this checks only that the
         * caller's credential is still valid. The replica checks a watch's read permission, because
         * the replica can end the watch at the exact revision that revokes the permission.
         */
        @Override
        public void reauthorize() {
            if (steps.isPaused() || isOver) return;
            boolean isWatch = first.filter(WatchRequest.class::isInstance).isPresent();
            enforce(isWatch ? authorizer.checkCredential() : verdict(first), true);
        }

        @Override
        public boolean hasExpired() {
            return authorizer.hasExpired();
        }

        /**
         * Ends the call with an error. The error tells the client that none of its unanswered
         * requests took effect.
         *
         * <p>If the call is a stream that can write, the service might still be executing earlier
         * requests. In that case, this method stops accepting requests at once, but delays the
         * error until the service has sent its last response.
         */
        private void refuse(StatusRuntimeException why) {
            if (isOver) return;
            if (authorizer.isBound()
                    && !type.clientSendsOneMessage()
                    && !spec.is(MethodSpec.Trait.READ_ONLY)) {
                if (!isHalfClosed) call.refuseAtEnd(why);
                halfClose();
            } else {
                call.refuseNow(why);
                onCancel();
            }
        }

        @Override
        public void onReady() {
            if (!isOver) call.ready();
        }

        @Override
        public void onCancel() {
            if (end()) call.cancelled();
        }

        @Override
        public void onComplete() {
            if (end()) call.completed();
        }

        /** Frees what the call holds. Returns false if it had ended already. */
        private boolean end() {
            if (isOver) return false;
            isOver = true;
            steps.close();
            first = Optional.empty();
            if (type != MethodType.UNARY) access.closed(this);
            return true;
        }
    }
}
