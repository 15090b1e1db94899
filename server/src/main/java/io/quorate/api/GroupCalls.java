package io.quorate.api;

import io.grpc.ServerServiceDefinition;
import io.quorate.core.engine.Member;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The gRPC services of one consensus group or ring (the leaderless replicas of a quorum keyspace)
 * at this node. Runs on the event loop.
 *
 * @param services the group's services. The node refuses calls to any other method
 * @param otherLeader the group's leader, if it is known and is not this node. A ring has none
 * @param serves whether this node's replica accepts calls. Matters only for a placed group, which
 *     lives on only some members
 * @param onStop runs when the group or node stops. Ends each stream after its pending responses
 */
public record GroupCalls(
        List<ServerServiceDefinition> services,
        Supplier<Optional<Member>> otherLeader,
        BooleanSupplier serves,
        Runnable onStop) {}
