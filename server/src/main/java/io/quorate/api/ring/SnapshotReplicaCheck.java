package io.quorate.api.ring;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quorate.call.ApiError;
import io.quorate.transport.Responses;
import io.quorate.v1.MaintenanceGrpc;

/** Refuses to snapshot a ring at a member that is not a serving replica. */
public final class SnapshotReplicaCheck implements ServerInterceptor {

    private static final String TAKE = MaintenanceGrpc.getTakeSnapshotMethod().getFullMethodName();

    private final ServedRing ring;

    public SnapshotReplicaCheck(ServedRing ring) {
        this.ring = ring;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        boolean takes = call.getMethodDescriptor().getFullMethodName().equals(TAKE);
        if (!takes || ring.status().get().condition().givesSnapshots()) {
            return next.startCall(call, headers);
        }
        return Responses.refuse(
                call,
                ApiError.TOO_FEW_REPLICAS.notDone(
                        "this member is not a serving replica of keyspace '"
                                + ring.keyspace().name()
                                + "'"));
    }
}
