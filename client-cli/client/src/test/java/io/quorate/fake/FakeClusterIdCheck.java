package io.quorate.fake;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusException;
import io.quorate.wire.ClusterHeader;

import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Refuses what is meant for another cluster, as every member does. */
record FakeClusterIdCheck(LongSupplier clusterId, Supplier<StatusException> refusal)
        implements ServerInterceptor {

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String meant = headers.get(ClusterHeader.KEY);
        if (meant == null || meant.equals(ClusterHeader.text(clusterId.getAsLong()))) {
            return next.startCall(call, headers);
        }
        StatusException refused = refusal.get();
        call.close(refused.getStatus(), refused.getTrailers());
        return new ServerCall.Listener<>() {};
    }
}
