package io.quorate.call;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.LeaderHint;
import io.quorate.wire.ClusterHeader;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks the cluster id of each call, and refuses calls for another cluster before anything reads
 * them. From a client's machine, the address that a member names may lead to another server, which
 * may belong to another cluster. Calls that name no cluster pass, because earlier clients send
 * none.
 */
public final class ClusterIdCheck implements ServerInterceptor {

    /** How much of an invalid header the refusal repeats, in characters. */
    private static final int ECHOED_CHARS_MAX = 16;

    private final long clusterId;
    private final String name;
    private final Supplier<Optional<StatusRuntimeException>> lostDisk;

    /**
     * @param lostDisk the refusal of a node that has lost its disk. Such a member of a restored
     *     cluster has the wrong cluster id, which is not the cause that its caller should be told
     */
    public ClusterIdCheck(long clusterId, Supplier<Optional<StatusRuntimeException>> lostDisk) {
        this.lostDisk = lostDisk;
        this.clusterId = clusterId;
        this.name = ClusterHeader.text(clusterId);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String requested = headers.get(ClusterHeader.KEY);
        if (requested == null || requested.equals(name)) return next.startCall(call, headers);
        StatusRuntimeException refusal = lostDisk.get().orElseGet(() -> refusal(requested));
        call.close(refusal.getStatus(), refusal.getTrailers());
        return new ServerCall.Listener<>() {};
    }

    private StatusRuntimeException refusal(String requested) {
        String echoed = requested.substring(0, Math.min(ECHOED_CHARS_MAX, requested.length()));
        return GrpcErrors.status(
                Code.FAILED_PRECONDITION,
                "this is cluster "
                        + name
                        + ", and the request is meant for cluster "
                        + echoed
                        + "; not done",
                GrpcErrors.notDone(ErrorReason.WRONG_CLUSTER)
                        .setLeader(LeaderHint.newBuilder().setClusterId(clusterId)));
    }
}
