package io.quorate.call;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.quorate.wire.EpochHeader;

import java.util.function.LongPredicate;

/**
 * Refuses the calls of clients that have seen a later epoch than this node. Its site may have been
 * replaced by a promotion that it has not heard of.
 *
 * @param isBefore whether an epoch shows that
 */
public record EpochCheck(LongPredicate isBefore) implements ServerInterceptor {

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        long epoch = EpochHeader.of(headers);
        if (epoch <= 0 || !isBefore.test(epoch)) return next.startCall(call, headers);
        StatusRuntimeException refusal = GrpcErrors.epochNotReached(epoch);
        call.close(refusal.getStatus(), refusal.getTrailers());
        return new ServerCall.Listener<>() {};
    }
}
