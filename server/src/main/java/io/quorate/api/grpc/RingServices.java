package io.quorate.api.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quorate.api.GroupCalls;
import io.quorate.api.forward.LeaderForwarder;
import io.quorate.api.ring.RingKeyspaceService;
import io.quorate.api.ring.RingKvService;
import io.quorate.api.ring.RingResponses;
import io.quorate.api.ring.ServedRing;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;

import java.util.List;
import java.util.Optional;

/** All services of one ring. Every member serves them, whether it is a replica or not. */
final class RingServices implements GroupCalls {

    private final MaintenanceService maintenance;
    private final List<BindableService> services;

    RingServices(ServiceContext node, ServedRing ring, SnapshotSource snapshots) {
        var headers =
                new ResponseHeaders(
                        node.links().self(), ring.id(), node.localGroups()::directory, ring::epoch);
        var failures = new GrpcErrors(node.links().directory(), ring.id());
        MaintenanceService.HeaderSource header =
                (_, then) -> then.accept(headers.ofEpoch(ring.epoch()).build());
        maintenance = node.maintenance(header, failures, snapshots, ring::checkGivesSnapshots);
        var replies = new RingResponses(ring, headers, failures);
        var kv = new RingKvService(replies, node.memory(), node.calls());
        services = List.of(kv, new RingKeyspaceService(ring, replies), maintenance);
    }

    @Override
    public List<ServerServiceDefinition> services() {
        return services.stream().map(BindableService::bindService).toList();
    }

    @Override
    public Optional<LeaderForwarder> forwarder() {
        return Optional.empty();
    }

    @Override
    public void stop() {
        maintenance.stop();
    }
}
