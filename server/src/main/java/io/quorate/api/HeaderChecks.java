package io.quorate.api;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.call.WriteTimeouts;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeaderHint;
import io.quorate.wire.ClusterHeader;
import io.quorate.wire.EpochHeader;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The checks that refuse a call by its headers alone, before the caller is authenticated. Runs on
 * the event loop.
 *
 * @param lostDisk supplies the error to send if this node has lost its disk. This error takes
 *     precedence over "wrong cluster", which would hide the real cause: in a cluster that was
 *     restored from a backup, a node that loses its disk restarts with the wrong cluster id
 * @param isBeforeEpoch tests whether this node's epoch is lower than an epoch that a client has
 *     seen. The epoch rises each time the cluster is restored or a standby site is promoted
 * @param pausedNanos supplies an upper bound on how long the current request has waited in its
 *     socket because the event loop was paused
 */
public record HeaderChecks(
        long clusterId,
        Supplier<Optional<StatusRuntimeException>> lostDisk,
        LongPredicate isBeforeEpoch,
        LongSupplier pausedNanos) {

    /** How many characters of an invalid header the error message quotes. */
    private static final int ECHOED_CHARS_MAX = 16;

    /** Throws a gRPC error if the call's headers fail a check. */
    void check(MethodSpec<?> spec, Metadata headers) {
        // A node that has lost its disk refuses calls. Its state is empty, so it would wrongly
        // report that the cluster has no groups, sites or users.
        Optional<StatusRuntimeException> lost = lostDisk.get();
        if (lost.isPresent() && !MethodSpecs.isOfGrpc(spec.method())) throw lost.get();

        // Refuse a call meant for another cluster, as an address may have been reused. Older
        // clients send no cluster id.
        String cluster = headers.get(ClusterHeader.KEY);
        if (cluster != null && !cluster.equals(ClusterHeader.text(clusterId)))
            throw lost.orElseGet(() -> wrongCluster(cluster));

        // The epoch rises each time a standby site is promoted or the cluster is restored. Refuse a
        // client that has seen a later epoch than this node has: another site may have been
        // promoted without this node knowing.
        long epoch = EpochHeader.of(headers);
        if (epoch > 0 && isBeforeEpoch.test(epoch)) throw GrpcErrors.epochNotReached(epoch);

        boolean mayWrite =
                spec.is(MethodSpec.Trait.AT_LEADER)
                        || spec.method().equals(KvGrpc.getUpdateMethod());
        if (mayWrite && mayHaveExpired()) throw WriteTimeouts.expired();
    }

    /**
     * Whether a write's deadline might have passed while this process was paused and the write sat
     * unread in its socket. gRPC cannot detect that, because it starts the timeout only when it
     * reads the call.
     *
     * <p>Applying such a write is unsafe. The client might have given up and written a newer value,
     * which the late write would overwrite.
     */
    private boolean mayHaveExpired() {
        Deadline deadline = Context.current().getDeadline();
        return deadline != null
                && deadline.timeRemaining(TimeUnit.NANOSECONDS) <= pausedNanos.getAsLong();
    }

    private StatusRuntimeException wrongCluster(String requested) {
        String echoed = requested.substring(0, Math.min(ECHOED_CHARS_MAX, requested.length()));
        return ApiError.WRONG_CLUSTER.exception(
                "this is cluster %s, and the request is meant for cluster %s; not done"
                        .formatted(ClusterHeader.text(clusterId), echoed),
                detail -> detail.setLeader(LeaderHint.newBuilder().setClusterId(clusterId)));
    }
}
