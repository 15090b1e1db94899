package io.quorate.adapter.grpc.memory;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

import java.util.function.BiPredicate;

/**
 * Moves the calls of strangers to limits of their own, so that they cannot crowd out users. It is
 * for requests that are read before the guard can refuse them, and comes before {@link
 * MemoryLimiter}.
 */
public final class StrangerLimiter implements ServerInterceptor {

    private final BiPredicate<ServerCall<?, ?>, Metadata> isStranger;

    public StrangerLimiter(BiPredicate<ServerCall<?, ?>, Metadata> isStranger) {
        this.isStranger = isStranger;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (isStranger.test(call, headers)) CallMeter.ofCall().setStranger(true);
        return next.startCall(call, headers);
    }
}
