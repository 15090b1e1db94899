package io.quorate.api;

import io.grpc.ServerServiceDefinition;
import io.quorate.api.forward.LeaderForwarder;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The gRPC services of one consensus group or ring at this node. Runs on the event loop.
 *
 * @param services the node refuses any method that is not among them
 * @param forwarder forwards calls to the group's leader; empty for a ring, which has no leader
 * @param serves whether the replica here takes calls, if its group is placed
 * @param onStop runs when the group or node stops. Ends each stream after its pending responses
 */
public record GroupCalls(
        List<ServerServiceDefinition> services,
        Optional<LeaderForwarder> forwarder,
        BooleanSupplier serves,
        Runnable onStop) {}
