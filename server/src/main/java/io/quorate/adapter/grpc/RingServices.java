package io.quorate.adapter.grpc;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.GroupCalls;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.dynamo.ReplicaCheck;
import io.quorate.adapter.grpc.dynamo.RingKeyspaces;
import io.quorate.adapter.grpc.dynamo.RingKv;
import io.quorate.adapter.grpc.dynamo.ServedRing;

import java.util.List;

/** All services of one ring. Every member serves them, whether it is a replica or not. */
final class RingServices implements GroupCalls {

    private final MaintenanceService maintenance;
    private final List<BindableService> services;

    RingServices(Serving node, ServedRing ring, SnapshotSource snapshots) {

        var headers = new Headers(node.links().self(), ring.id(), node.holdings()::directory);
        var failures = new Failures(node.links().directory(), ring.id());
        Heading heading = (_, answer) -> answer.accept(headers.ofEpoch(ring.epoch()).build());
        maintenance =
                new MaintenanceService(
                        node.loop(),
                        heading,
                        failures,
                        snapshots,
                        node.backups().another(),
                        System::nanoTime);
        services =
                List.of(
                        new RingKv(ring, headers, failures, node.memory().answers()),
                        new RingKeyspaces(ring, headers),
                        () -> ServerInterceptors.intercept(maintenance, new ReplicaCheck(ring)));
        maintenance.start();
    }

    @Override
    public List<ServerServiceDefinition> services() {
        return services.stream().map(BindableService::bindService).toList();
    }

    @Override
    public List<ServerInterceptor> atClientPort() {
        return List.of();
    }

    @Override
    public void stop() {
        maintenance.stop();
    }
}
