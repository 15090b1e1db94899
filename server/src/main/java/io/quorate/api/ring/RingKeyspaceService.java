package io.quorate.api.ring;

import static io.grpc.stub.ServerCalls.asyncUnaryCall;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.quorate.call.WireKeys;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.transport.Responses;
import io.quorate.v1.DataType;
import io.quorate.v1.DescribeKeyspaceRequest;
import io.quorate.v1.Keyspace;
import io.quorate.v1.KeyspaceResponse;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.QuorumSettings;
import io.quorate.v1.RepairKeyspaceRequest;
import io.quorate.v1.RepairKeyspaceResponse;
import io.quorate.v1.RingDescription;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Describes and repairs a quorum keyspace. This works even while group 1, the consensus group that
 * lists all keyspaces, has no majority.
 */
public record RingKeyspaceService(ServedRing ring, RingResponses replies)
        implements BindableService {

    /**
     * The protobuf description of a quorum keyspace, with the key and byte counts of this node's
     * replica.
     *
     * @param keyspace supplies the keyspace's limits
     * @param decided the replica set and quorum settings in the cluster's metadata, if known. They
     *     are reported instead of the local replica's settings if they are newer. That can happen
     *     because a change reaches the metadata a moment before it reaches the replica
     */
    public static Keyspace toWire(
            ServedRing held, io.quorate.core.command.Keyspace keyspace, Optional<Ring> decided) {
        RingStatus status = held.status().get();
        Ring newest = decided.filter(ring -> ring.isNewerThan(status.ring())).orElse(status.ring());
        List<String> awaited = RingResponses.names(awaited(status, held.up().get()));
        return WireKeys.keyspace(keyspace, held.id())
                .setKeys(status.keys())
                .setBytes(status.bytes())
                .setRing(toWire(newest).setConflicts(status.conflicts()).addAllAwaited(awaited))
                .build();
    }

    /**
     * The nodes that block an ongoing change of a quorum keyspace because they are down. Adding or
     * removing a replica, or changing the quorum settings, needs every old and new replica to be
     * up.
     */
    private static List<NodeId> awaited(RingStatus status, Set<NodeId> up) {
        List<NodeId> holders = status.ring().holders();
        boolean isChanging =
                !holders.equals(status.ring().at(Ring.Stage.FULL))
                        || status.ring().target().isPresent()
                        || status.condition() == ReplicaCondition.JOINING
                        || status.peers().stream()
                                .flatMap(peer -> peer.condition().stream())
                                .anyMatch(ReplicaCondition.JOINING::equals);
        return Stream.concat(
                        holders.stream(),
                        status.ring().target().stream()
                                .flatMap(target -> target.replicas().stream()))
                .distinct()
                .filter(holder -> isChanging && !up.contains(holder))
                .toList();
    }

    /**
     * The protobuf form of a quorum keyspace's replicas and quorum settings. It omits the secret
     * key that signs the causal contexts (version tokens) given to clients.
     */
    public static RingDescription.Builder toWire(Ring ring) {
        var description =
                RingDescription.newBuilder()
                        .setSettings(toWire(ring.settings()))
                        .setVersion(ring.version())
                        .addAllReplicas(RingResponses.names(ring.replicas()))
                        .addAllJoining(RingResponses.names(ring.joining()))
                        .addAllLeaving(RingResponses.names(ring.at(Ring.Stage.LEAVING)));
        if (ring.target().isEmpty()) return description;
        Ring.Target target = ring.target().get();
        return description
                .setTarget(toWire(target.settings()))
                .addAllTargetReplicas(RingResponses.names(target.replicas()));
    }

    private static QuorumSettings.Builder toWire(RingSettings settings) {
        var wire =
                QuorumSettings.newBuilder()
                        .setCopies(settings.copies())
                        .setR(settings.r())
                        .setW(settings.w());
        return switch (settings.conflict()) {
            case SIBLINGS -> wire;
            case LAST_WRITER_WINS -> wire.setLastWriterWins(true);
            case COUNTER -> wire.setDataType(DataType.DATA_TYPE_COUNTER);
            case SET -> wire.setDataType(DataType.DATA_TYPE_SET);
        };
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(KeyspacesGrpc.SERVICE_NAME)
                .addMethod(KeyspacesGrpc.getDescribeMethod(), asyncUnaryCall(this::describe))
                .addMethod(KeyspacesGrpc.getRepairMethod(), asyncUnaryCall(this::repair))
                .build();
    }

    private void describe(DescribeKeyspaceRequest request, StreamObserver<KeyspaceResponse> call) {
        ring.checkName(request.getName());
        var response = KeyspaceResponse.newBuilder().setHeader(replies.header());
        Keyspace keyspace =
                toWire(ring, ring.keyspace().with(ring.limits().get()), Optional.empty());
        Responses.send(call, response.setKeyspace(keyspace).build());
    }

    private void repair(
            RepairKeyspaceRequest request, StreamObserver<RepairKeyspaceResponse> call) {
        ring.checkServes(request.getName());
        var options = new RingRequest.Options(OptionalInt.empty(), 0, RingSession.NONE, 0, false);
        replies.submit(
                new RingRequest.Repair(options),
                RingReply.Compared.class,
                call,
                () -> {},
                result -> Responses.send(call, toWire(result)));
    }

    private RepairKeyspaceResponse toWire(RingReply.Compared result) {
        return RepairKeyspaceResponse.newBuilder()
                .setHeader(replies.header())
                .addAllReplicas(RingResponses.names(result.replicas()))
                .addAllBehind(RingResponses.names(result.behind()))
                .addAllSilent(RingResponses.names(result.silent()))
                .build();
    }
}
