package io.quorate.api;

import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.quorate.api.forward.CallRoute;
import io.quorate.core.engine.GroupId;

import java.util.Optional;

/**
 * Helps the {@link Router} with calls to a partitioned keyspace, in which each partition is a
 * consensus group. It detects a call that spans several partitions or was sent to the wrong
 * partition, and plans how to serve that call.
 */
public interface CallSplitter {

    /**
     * Plans how to split a call into one part for each partition that the call touches. Only for
     * calls with a single request message. Returns empty if {@code group} can serve the call alone.
     * Throws a gRPC error if the call spans partitions but cannot be split.
     *
     * @param router routes each part of the split call to its partition
     */
    <Q, A> Optional<CallRoute.Split<Q, A>> split(
            Router router, GroupId group, MethodDescriptor<Q, A> method, Q request);

    /**
     * Checks one request of a streaming call. Returns an error if the request has keys outside the
     * partition that {@code group} stores, and empty if the group can serve the request.
     */
    Optional<StatusRuntimeException> whyNotIn(GroupId group, Object request);
}
