package io.quorate.api.lease;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.WriteSubmitter;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.v1.ClientsGrpc;
import io.quorate.v1.ForgetClientRequest;
import io.quorate.v1.ForgetClientResponse;
import io.quorate.v1.KeepClientRequest;
import io.quorate.v1.KeepClientResponse;
import io.quorate.v1.RegisterClientRequest;
import io.quorate.v1.RegisterClientResponse;

import java.util.concurrent.TimeUnit;

/** Registers clients whose writes take effect exactly once. */
public record ClientsService(WriteSubmitter writes) implements ClientsGrpc.AsyncService {

    private static final long TTL_MS_DEFAULT = 600_000;

    @Override
    public void register(
            RegisterClientRequest request, StreamObserver<RegisterClientResponse> responses) {
        long ttlMs = request.getTtlMs() == 0 ? TTL_MS_DEFAULT : request.getTtlMs();
        var order = request.getUnordered() ? Command.Order.ANY : Command.Order.BY_SEQUENCE;
        writes.serve(
                new Command.RegisterClient(TimeUnit.MILLISECONDS.toNanos(ttlMs), order),
                responses,
                (outcome, position) -> registered(outcome, position, ttlMs));
    }

    private RegisterClientResponse registered(
            Outcome outcome, ReplicaPosition position, long ttlMs) {
        if (!(outcome instanceof Outcome.Registered registered)) {
            throw new InvariantViolation("a registration came out as " + outcome);
        }
        return RegisterClientResponse.newBuilder()
                .setHeader(writes.headers().ofChange(position))
                .setClientId(registered.client())
                .setTtlMs(ttlMs)
                .build();
    }

    @Override
    public void keepAlive(KeepClientRequest request, StreamObserver<KeepClientResponse> responses) {
        writes.acknowledge(
                new Command.KeepAliveClient(request.getClientId()),
                responses,
                header -> KeepClientResponse.newBuilder().setHeader(header).build());
    }

    @Override
    public void forget(
            ForgetClientRequest request, StreamObserver<ForgetClientResponse> responses) {
        writes.acknowledge(
                new Command.UnregisterClient(request.getClientId()),
                responses,
                header -> ForgetClientResponse.newBuilder().setHeader(header).build());
    }
}
