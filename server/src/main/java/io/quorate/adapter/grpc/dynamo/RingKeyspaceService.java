package io.quorate.adapter.grpc.dynamo;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.call.GrpcErrors;
import io.quorate.adapter.grpc.call.KeyspaceErrors;
import io.quorate.adapter.grpc.call.ResponseHeaders;
import io.quorate.adapter.grpc.call.WireKeys;
import io.quorate.adapter.grpc.transport.Responses;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.Route;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.v1.CreateKeyspaceRequest;
import io.quorate.v1.DescribeKeyspaceRequest;
import io.quorate.v1.Keyspace;
import io.quorate.v1.KeyspaceResponse;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.QuorumSettings;
import io.quorate.v1.RingDescription;

import java.security.SecureRandom;
import java.util.List;
import java.util.Set;

/** Creates and describes quorum keyspaces. A ring describes its own, so that needs no majority. */
public final class RingKeyspaceService implements BindableService {

    private static final int COPIES_DEFAULT = 3;

    private final ServedRing ring;
    private final ResponseHeaders headers;

    public RingKeyspaceService(ServedRing ring, ResponseHeaders headers) {
        this.ring = ring;
        this.headers = headers;
    }

    /** The route of a new keyspace. Throws the call's status if the request is invalid. */
    public static Route newRoute(CreateKeyspaceRequest request, Members cluster, Zones zones) {
        if (request.getLimits().getKeysMax() != 0 || request.getLimits().getBytesMax() != 0) {
            throw KeyspaceErrors.needsConsensus("limit on keys or bytes");
        }
        QuorumSettings requested = request.getQuorum();
        int copies =
                requested.hasCopies()
                        ? requested.getCopies()
                        : Math.min(COPIES_DEFAULT, cluster.voters().size());
        int majority = RingSettings.majority(copies);
        byte[] secret = new byte[Ring.SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        try {
            var settings =
                    new RingSettings(
                            copies,
                            requested.hasR() ? requested.getR() : majority,
                            requested.hasW() ? requested.getW() : majority,
                            requested.getLastWriterWins()
                                    ? RingSettings.Conflict.LAST_WRITER_WINS
                                    : RingSettings.Conflict.SIBLINGS);
            return new Route.OnRing(
                    Ring.create(settings, Bytes.wrap(secret), cluster.voters(), zones));
        } catch (IllegalArgumentException outOfRange) {
            throw GrpcErrors.invalid(outOfRange.getMessage());
        }
    }

    /** The keyspace of a ring, with what this node holds of it. */
    public static Keyspace toWire(ServedRing held) {
        RingStatus status = held.status().get();
        return WireKeys.keyspace(held.keyspace(), held.id())
                .setKeys(status.keys())
                .setBytes(status.bytes())
                .setRing(
                        toWire(status.ring())
                                .setConflicts(status.conflicts())
                                .addAllAwaited(
                                        RingResponses.names(awaited(status, held.up().get()))))
                .build();
    }

    /** A replica that joins or leaves needs all other holders. */
    private static List<NodeId> awaited(RingStatus status, Set<NodeId> up) {
        List<NodeId> holders = status.ring().holders();
        boolean isChanging =
                !holders.equals(status.ring().at(Ring.Stage.FULL))
                        || status.condition() == ReplicaCondition.JOINING
                        || status.peers().stream()
                                .flatMap(peer -> peer.condition().stream())
                                .anyMatch(ReplicaCondition.JOINING::equals);
        return holders.stream().filter(holder -> isChanging && !up.contains(holder)).toList();
    }

    /** The wire form of a ring, without its secret. */
    public static RingDescription.Builder toWire(Ring ring) {
        RingSettings settings = ring.settings();
        boolean lastWriterWins = settings.conflict() == RingSettings.Conflict.LAST_WRITER_WINS;
        return RingDescription.newBuilder()
                .setSettings(
                        QuorumSettings.newBuilder()
                                .setCopies(settings.copies())
                                .setR(settings.r())
                                .setW(settings.w())
                                .setLastWriterWins(lastWriterWins))
                .addAllReplicas(RingResponses.names(ring.replicas()))
                .addAllJoining(RingResponses.names(ring.at(Ring.Stage.NEW)))
                .addAllLeaving(RingResponses.names(ring.at(Ring.Stage.LEAVING)));
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(KeyspacesGrpc.SERVICE_NAME)
                .addMethod(KeyspacesGrpc.getDescribeMethod(), RingKvService.unary(this::describe))
                .build();
    }

    private void describe(DescribeKeyspaceRequest request, StreamObserver<KeyspaceResponse> call) {
        ring.checkName(request.getName());
        Responses.send(
                call,
                KeyspaceResponse.newBuilder()
                        .setHeader(headers.ofEpoch(ring.epoch()))
                        .setKeyspace(toWire(ring))
                        .build());
    }
}
