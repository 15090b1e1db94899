package io.quorate.auth;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.quorate.core.engine.GroupId;

import java.util.Optional;

/**
 * A unary call that is judged once, when its client has sent all of it. Only then does its service
 * start, so nothing has to be held back or ended later. That costs much less than a {@link
 * GuardedCall}, to which it hands over unless it is allowed at once. On the loop.
 */
final class DeferredCall<Q, A> extends ServerCall.Listener<Q> {

    private final PortGuard door;
    private final GroupId group;
    private final Optional<Credential> credential;
    private final ServerCall<Q, A> call;
    private final Metadata headers;
    private final ServerCallHandler<Q, A> next;
    private Optional<Q> request = Optional.empty();
    private Optional<ServerCall.Listener<Q>> started = Optional.empty();

    DeferredCall(
            PortGuard door,
            GroupId group,
            Optional<Credential> credential,
            ServerCall<Q, A> call,
            Metadata headers,
            ServerCallHandler<Q, A> next) {
        this.door = door;
        this.group = group;
        this.credential = credential;
        this.call = call;
        this.headers = headers;
        this.next = next;
        // A second request is an error, which the service reports.
        call.request(2);
    }

    @Override
    public void onMessage(Q message) {
        if (started.isEmpty() && request.isEmpty()) request = Optional.of(message);
        else guarded().onMessage(message);
    }

    @Override
    public void onHalfClose() {
        Optional<Permit> permit =
                request.isPresent()
                        ? door.admit(group, credential, call, headers, request.get())
                        : Optional.empty();
        if (permit.isEmpty()) guarded().onHalfClose();
        else if (permit.get().equals(Permit.ANONYMOUS)) serve();
        else Context.current().withValue(Permit.OF_CALL, permit.get()).run(this::serve);
    }

    private void serve() {
        handOver(next.startCall(call, headers)).onHalfClose();
    }

    private ServerCall.Listener<Q> guarded() {
        return started.orElseGet(() -> handOver(door.guard(group, call, headers, next)));
    }

    private ServerCall.Listener<Q> handOver(ServerCall.Listener<Q> listener) {
        started = Optional.of(listener);
        if (request.isPresent()) listener.onMessage(request.get());
        request = Optional.empty();
        return listener;
    }

    @Override
    public void onReady() {
        if (started.isPresent()) started.get().onReady();
    }

    @Override
    public void onCancel() {
        request = Optional.empty();
        if (started.isPresent()) started.get().onCancel();
    }

    @Override
    public void onComplete() {
        request = Optional.empty();
        if (started.isPresent()) started.get().onComplete();
    }
}
