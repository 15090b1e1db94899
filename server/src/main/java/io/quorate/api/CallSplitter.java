package io.quorate.api;

import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.quorate.api.forward.CallRoute;
import io.quorate.core.engine.GroupId;

import java.util.Optional;

/**
 * Tells the {@link Router} whether a call to a partitioned keyspace spans several partitions or
 * needs another partition than the one it was sent to, and how to serve such a call. Each partition
 * is a consensus group.
 */
public interface CallSplitter {

    /**
     * Plans how to split a single-request call among partitions; empty if {@code group} can serve
     * the call alone. Throws a gRPC error if the call spans partitions but cannot be split.
     *
     * @param router routes the parts
     */
    <Q, A> Optional<CallRoute.Split<Q, A>> split(
            Router router, GroupId group, MethodDescriptor<Q, A> method, Q request);

    /**
     * The error for a stream's request that has keys outside this group's partition; empty if the
     * group can serve the request.
     */
    Optional<StatusRuntimeException> whyNotIn(GroupId group, Object request);
}
