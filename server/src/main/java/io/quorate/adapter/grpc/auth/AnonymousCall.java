package io.quorate.adapter.grpc.auth;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;

import java.util.Optional;
import java.util.function.Function;

/**
 * A unary call without a credential that has begun while users were off. It costs less than a
 * {@link GuardedCall}. Its client may put its end off for any time, so it is judged then, just
 * before it is served. On the loop.
 */
final class AnonymousCall<Q> extends SimpleForwardingServerCallListener<Q> {

    private final ServerCall<Q, ?> call;
    private final Function<Q, Optional<StatusRuntimeException>> judge;
    private Optional<Q> request = Optional.empty();
    private int requests;

    /**
     * @param judge gives the refusal of a request, by the rights of that moment
     */
    AnonymousCall(
            ServerCall<Q, ?> call,
            ServerCall.Listener<Q> service,
            Function<Q, Optional<StatusRuntimeException>> judge) {
        super(service);
        this.call = call;
        this.judge = judge;
    }

    @Override
    public void onMessage(Q message) {
        // The service itself refuses a call with more requests, or with none.
        request = ++requests == 1 ? Optional.of(message) : Optional.empty();
        super.onMessage(message);
    }

    @Override
    public void onHalfClose() {
        Optional<StatusRuntimeException> refusal = request.flatMap(judge);
        request = Optional.empty();
        if (refusal.isEmpty()) super.onHalfClose();
        else call.close(refusal.get().getStatus(), refusal.get().getTrailers());
    }
}
