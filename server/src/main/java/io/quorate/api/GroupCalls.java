package io.quorate.api;

import io.grpc.ServerServiceDefinition;
import io.quorate.core.engine.Member;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * This node's gRPC services for one consensus group, or for one quorum (leaderless) keyspace. Runs
 * on the event loop.
 *
 * @param services the gRPC services. The node refuses a call to a method that they do not define
 * @param otherLeader the group's leader, if it is known and is not this node. Always empty for a
 *     quorum keyspace
 * @param serves whether this node's replica accepts calls. Matters only if the group is replicated
 *     on a subset of the members
 * @param onStop runs when the group or node stops. It ends each open stream once the stream's
 *     pending responses are sent
 */
public record GroupCalls(
        List<ServerServiceDefinition> services,
        Supplier<Optional<Member>> otherLeader,
        BooleanSupplier serves,
        Runnable onStop) {}
