package io.quorate.api;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.StatusRuntimeException;
import io.quorate.core.engine.GroupId;

import java.util.Optional;

/** Serves the calls of a partitioned keyspace that the group which they name cannot serve alone. */
public interface CallSplitter {

    /**
     * The handler of a call with one request; empty if the group serves it. Throws a gRPC error if
     * no handler can.
     */
    <Q, A> Optional<ServerCallHandler<Q, A>> handler(
            GroupId group, MethodDescriptor<Q, A> method, Q request);

    /** Why a group cannot take this request of a stream; empty if it can. */
    Optional<StatusRuntimeException> whyNotIn(GroupId group, Object request);
}
