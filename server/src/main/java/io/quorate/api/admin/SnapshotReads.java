package io.quorate.api.admin;

import com.google.protobuf.ByteString;

import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.v1.MaintenanceGrpc;
import io.quorate.v1.ReadSnapshotRequest;
import io.quorate.v1.ReadSnapshotResponse;
import io.quorate.v1.ReleaseSnapshotRequest;
import io.quorate.v1.ReleaseSnapshotResponse;

import java.util.ArrayList;
import java.util.List;

/**
 * Routes a backup client's requests to read or release a snapshot. Each request goes to the local
 * service that took the snapshot, even if the group's replica has since moved to another member. So
 * moving a replica does not break a running backup. Runs on the event loop.
 */
public final class SnapshotReads {

    /**
     * This node's services that take snapshots, one for each consensus group and each quorum
     * keyspace. A call that names an unknown snapshot goes to the first service in the list, which
     * belongs to the metadata group (group 1).
     */
    private final List<MaintenanceService> services = new ArrayList<>();

    public void add(MaintenanceService service) {
        services.removeIf(MaintenanceService::isStopped);
        services.add(service);
    }

    public ServerServiceDefinition bind() {
        return ServerServiceDefinition.builder(MaintenanceGrpc.SERVICE_NAME)
                .addMethod(
                        MaintenanceGrpc.getReadSnapshotMethod(),
                        ServerCalls.asyncUnaryCall(this::read))
                .addMethod(
                        MaintenanceGrpc.getReleaseSnapshotMethod(),
                        ServerCalls.asyncUnaryCall(this::release))
                .build();
    }

    private void read(ReadSnapshotRequest request, StreamObserver<ReadSnapshotResponse> responses) {
        holderOf(request.getSnapshot()).readSnapshot(request, responses);
    }

    private void release(
            ReleaseSnapshotRequest request, StreamObserver<ReleaseSnapshotResponse> responses) {
        holderOf(request.getSnapshot()).releaseSnapshot(request, responses);
    }

    private MaintenanceService holderOf(ByteString snapshot) {
        return services.stream()
                .filter(service -> service.holds(snapshot))
                .findFirst()
                .orElseGet(services::getFirst);
    }

    /** Stops all snapshot services when the node shuts down. Their queued calls fail. */
    public void stop() {
        services.forEach(MaintenanceService::stop);
    }
}
