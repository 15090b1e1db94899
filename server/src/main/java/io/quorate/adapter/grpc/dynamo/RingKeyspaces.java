package io.quorate.adapter.grpc.dynamo;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.call.KeyspaceFailures;
import io.quorate.adapter.grpc.call.WireKeys;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.Route;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.RingStatus;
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
public final class RingKeyspaces implements BindableService {

    private static final int COPIES_DEFAULT = 3;

    private final ServedRing ring;
    private final Headers headers;

    public RingKeyspaces(ServedRing ring, Headers headers) {
        this.ring = ring;
        this.headers = headers;
    }

    /** The route of a new keyspace. Throws the call's status if the request is invalid. */
    public static Route found(CreateKeyspaceRequest request, Members cluster, Zones zones) {
        if (request.getLimits().getKeysMax() != 0 || request.getLimits().getBytesMax() != 0) {
            throw KeyspaceFailures.needsOneOrder("limit on keys or bytes");
        }
        QuorumSettings asked = request.getQuorum();
        int copies =
                asked.hasCopies()
                        ? asked.getCopies()
                        : Math.min(COPIES_DEFAULT, cluster.voters().size());
        int majority = RingSettings.majority(copies);
        byte[] secret = new byte[Ring.SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        try {
            var settings =
                    new RingSettings(
                            copies,
                            asked.hasR() ? asked.getR() : majority,
                            asked.hasW() ? asked.getW() : majority,
                            asked.getLastWriterWins()
                                    ? RingSettings.Conflict.LAST_WRITER_WINS
                                    : RingSettings.Conflict.SIBLINGS);
            return new Route.OnRing(
                    Ring.found(settings, Bytes.wrap(secret), cluster.voters(), zones));
        } catch (IllegalArgumentException outOfRange) {
            throw Failures.invalid(outOfRange.getMessage());
        }
    }

    /** The keyspace of a ring, with what this node holds of it. */
    public static Keyspace described(ServedRing held) {
        RingStatus status = held.status().get();
        return WireKeys.keyspace(held.keyspace(), held.id())
                .setKeys(status.keys())
                .setBytes(status.bytes())
                .setRing(
                        described(status.ring())
                                .setConflicts(status.conflicts())
                                .addAllAwaited(Replies.names(awaited(status, held.up().get()))))
                .build();
    }

    /** A replica that joins or leaves needs all other holders. */
    private static List<NodeId> awaited(RingStatus status, Set<NodeId> up) {
        List<NodeId> holders = status.ring().holders();
        boolean isChanging =
                !holders.equals(status.ring().at(Ring.Stage.FULL))
                        || status.condition() == Condition.JOINING
                        || status.peers().stream()
                                .flatMap(peer -> peer.condition().stream())
                                .anyMatch(Condition.JOINING::equals);
        return holders.stream().filter(holder -> isChanging && !up.contains(holder)).toList();
    }

    /** The wire form of a ring, without its secret. */
    public static RingDescription.Builder described(Ring ring) {
        RingSettings settings = ring.settings();
        boolean lastWriterWins = settings.conflict() == RingSettings.Conflict.LAST_WRITER_WINS;
        return RingDescription.newBuilder()
                .setSettings(
                        QuorumSettings.newBuilder()
                                .setCopies(settings.copies())
                                .setR(settings.r())
                                .setW(settings.w())
                                .setLastWriterWins(lastWriterWins))
                .addAllReplicas(Replies.names(ring.replicas()))
                .addAllJoining(Replies.names(ring.at(Ring.Stage.NEW)))
                .addAllLeaving(Replies.names(ring.at(Ring.Stage.LEAVING)));
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(KeyspacesGrpc.SERVICE_NAME)
                .addMethod(KeyspacesGrpc.getDescribeMethod(), RingKv.unary(this::describe))
                .build();
    }

    private void describe(DescribeKeyspaceRequest request, StreamObserver<KeyspaceResponse> call) {
        ring.checkName(request.getName());
        Answers.send(
                call,
                KeyspaceResponse.newBuilder()
                        .setHeader(headers.ofEpoch(ring.epoch()))
                        .setKeyspace(described(ring))
                        .build());
    }
}
