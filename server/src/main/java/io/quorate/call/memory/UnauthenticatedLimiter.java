package io.quorate.call.memory;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

import java.util.function.BiPredicate;

/**
 * Puts unauthenticated calls under separate memory limits, so that they cannot crowd out signed-in
 * users. This matters because the server reads some requests before it authorizes them. This
 * interceptor must run before {@link MemoryLimiter}.
 */
public record UnauthenticatedLimiter(
        BiPredicate<ServerCall<?, ?>, Metadata> isUnauthenticated, Verifier verifier)
        implements ServerInterceptor {

    /** Verifies a credential that is new to this node. May call {@code then} before returning. */
    public interface Verifier {
        void verify(ServerCall<?, ?> call, Metadata headers, Runnable then);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!isUnauthenticated.test(call, headers)) return next.startCall(call, headers);
        CallMeter meter = CallMeter.ofCall();
        meter.setUnauthenticated(true);
        var paused = new PausedCall<>(call);
        verifier.verify(
                call,
                headers,
                () -> {
                    meter.setUnauthenticated(isUnauthenticated.test(call, headers));
                    paused.resume();
                });
        return next.startCall(paused, headers);
    }

    /** A call whose requests stay unread until authentication picks the memory budget to charge. */
    private static final class PausedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private boolean isPaused = true;
        private int requested;

        PausedCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void request(int messages) {
            if (isPaused) requested = Math.clamp((long) requested + messages, 0, Integer.MAX_VALUE);
            else super.request(messages);
        }

        void resume() {
            isPaused = false;
            if (requested > 0) super.request(requested);
        }
    }
}
