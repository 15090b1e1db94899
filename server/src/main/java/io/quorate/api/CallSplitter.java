package io.quorate.api;

import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.quorate.api.forward.CallRoute;
import io.quorate.core.engine.GroupId;

import java.util.Optional;

/** Tells the {@link Router} which calls of a partitioned keyspace one group cannot serve alone. */
public interface CallSplitter {

    /**
     * The route of a call with one request; empty if the call's group serves it. Throws a gRPC
     * error if the call cannot be split.
     *
     * @param router routes the parts
     */
    <Q, A> Optional<CallRoute.Split<Q, A>> split(
            Router router, GroupId group, MethodDescriptor<Q, A> method, Q request);

    /** Why a group cannot take this request of a stream; empty if it can. */
    Optional<StatusRuntimeException> whyNotIn(GroupId group, Object request);
}
