package io.quorate.api.ring;

import io.quorate.call.GrpcErrors;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.Route;
import io.quorate.core.placement.Zones;
import io.quorate.v1.AlterKeyspaceRequest;
import io.quorate.v1.CreateKeyspaceRequest;
import io.quorate.v1.QuorumSettings;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Decodes requests to create or alter a quorum keyspace. Throws a gRPC error if invalid. */
public final class RingRequests {

    private static final int COPIES_DEFAULT = 3;

    private RingRequests() {}

    /**
     * Chooses the replicas and the read and write quorums of a new quorum (leaderless) keyspace.
     *
     * @param hosts the members that can hold a replica
     * @param requireNewVersion called with the name of each requested feature that needs cluster
     *     version 7. It throws if the cluster is older
     */
    public static Route newRoute(
            CreateKeyspaceRequest request,
            Collection<NodeId> hosts,
            Zones zones,
            Consumer<String> requireNewVersion) {
        if (request.getLimits().getKeysMax() != 0 || request.getLimits().getBytesMax() != 0)
            requireNewVersion.accept("a limit on the keys or bytes of a quorum keyspace");
        QuorumSettings requested = request.getQuorum();
        RingSettings.Conflict conflict = conflict(requested);
        if (conflict.isDataType()) requireNewVersion.accept("a keyspace of counters or sets");
        List<String> names = request.getReplicasList();
        int usual = names.isEmpty() ? Math.min(COPIES_DEFAULT, hosts.size()) : names.size();
        int copies = requested.hasCopies() ? requested.getCopies() : usual;
        int majority = RingSettings.majority(copies);
        byte[] secret = new byte[Ring.SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        try {
            int r = requested.hasR() ? requested.getR() : majority;
            int w = requested.hasW() ? requested.getW() : majority;
            var settings = RingSettings.requested(copies, r, w, conflict);
            Collection<NodeId> candidates = names.isEmpty() ? hosts : named(names, copies, hosts);
            return new Route.OnRing(Ring.create(settings, Bytes.wrap(secret), candidates, zones));
        } catch (IllegalArgumentException outOfRange) {
            throw GrpcErrors.invalid(outOfRange.getMessage());
        }
    }

    private static RingSettings.Conflict conflict(QuorumSettings requested) {
        if (requested.getLastWriterWins() && requested.getDataTypeValue() != 0)
            throw GrpcErrors.invalid("counters and sets merge, so no last writer wins");
        return switch (requested.getDataType()) {
            case DATA_TYPE_COUNTER -> RingSettings.Conflict.COUNTER;
            case DATA_TYPE_SET -> RingSettings.Conflict.SET;
            case DATA_TYPE_UNSPECIFIED ->
                    requested.getLastWriterWins()
                            ? RingSettings.Conflict.LAST_WRITER_WINS
                            : RingSettings.Conflict.SIBLINGS;
            case UNRECOGNIZED ->
                    throw GrpcErrors.invalid("unknown data type " + requested.getDataTypeValue());
        };
    }

    /**
     * Whether a request changes a quorum keyspace's replication: the number of replicas, the
     * members that hold them, or the read or write quorum. False if only the keyspace's limits
     * change.
     */
    public static boolean altersRing(AlterKeyspaceRequest request) {
        return request.hasCopies()
                || request.hasR()
                || request.hasW()
                || request.getReplicasCount() > 0;
    }

    /**
     * The replicas and quorum settings that a keyspace will have after this alter request. Settings
     * that the request omits are derived from the keyspace's current configuration. If an earlier
     * change is still in progress, they are derived from that change's target configuration
     * instead.
     *
     * @param hosts supplies the members that can hold a replica. Called only if the request names
     *     replicas or changes their number
     */
    public static Ring.Target target(
            AlterKeyspaceRequest request,
            Ring ring,
            Supplier<Collection<NodeId>> hosts,
            Zones zones,
            Predicate<NodeId> isUp) {
        Ring.Target now = ring.goal();
        int named = request.getReplicasCount();
        int usual = named > 0 ? named : now.settings().copies();
        int copies = request.hasCopies() ? request.getCopies() : usual;
        try {
            RingSettings settings = settings(request, now.settings(), copies);
            if (named == 0 && copies == now.settings().copies())
                return new Ring.Target(settings, now.replicas());
            Collection<NodeId> members = hosts.get();
            Ring.requireMembers(copies, members);
            List<NodeId> replicas =
                    named > 0
                            ? named(request.getReplicasList(), copies, members)
                            : chosen(ring, copies, members, zones, isUp);
            long newcomers =
                    replicas.stream().filter(node -> !ring.replicas().contains(node)).count();
            if (ring.seats().size() + newcomers > Dot.SEATS_MAX)
                throw GrpcErrors.invalid(
                        "a ring can have "
                                + Dot.SEATS_MAX
                                + " replicas in its life: export the keyspace into a new one");
            return new Ring.Target(settings, replicas);
        } catch (IllegalArgumentException outOfRange) {
            throw GrpcErrors.invalid(outOfRange.getMessage());
        }
    }

    private static RingSettings settings(
            AlterKeyspaceRequest request, RingSettings now, int copies) {
        int oldMajority = RingSettings.majority(now.copies());
        IntUnaryOperator kept = old -> old == oldMajority ? RingSettings.majority(copies) : old;
        int r = request.hasR() ? request.getR() : kept.applyAsInt(now.r());
        int w = request.hasW() ? request.getW() : kept.applyAsInt(now.w());
        var next = RingSettings.requested(copies, r, w, now.conflict());
        boolean isChosen = request.hasR() || request.hasW();
        if (!isChosen && now.readsMeetWritesOf(now) && !next.readsMeetWritesOf(next))
            throw GrpcErrors.invalid(
                    "with R=%d and W=%d a read of %d copies could miss a write: name R and W too"
                            .formatted(next.r(), next.w(), copies));
        return next;
    }

    private static List<NodeId> named(List<String> names, int copies, Collection<NodeId> members) {
        List<NodeId> replicas =
                members.stream().filter(node -> names.contains(node.name())).toList();
        if (replicas.size() == copies && names.size() == copies) return replicas;
        String all = String.join(", ", RingResponses.names(List.copyOf(members)));
        throw GrpcErrors.invalid(
                "the replicas must be "
                        + copies
                        + " different members, of those that can hold one: "
                        + all);
    }

    /**
     * Chooses the members that will hold a quorum keyspace's replicas. Keeps as many of the current
     * replicas as possible, and spreads the replicas over the zones. Prefers members that are up.
     */
    private static List<NodeId> chosen(
            Ring ring,
            int copies,
            Collection<NodeId> members,
            Zones zones,
            Predicate<NodeId> isUp) {
        List<NodeId> present = ring.replicas().stream().filter(members::contains).toList();
        List<NodeId> complete =
                present.stream().filter(node -> !ring.joining().contains(node)).toList();
        List<NodeId> chosen = new ArrayList<>();
        for (Collection<NodeId> best :
                List.of(
                        complete.stream().filter(isUp).toList(),
                        complete,
                        present,
                        members.stream().filter(isUp).toList(),
                        members)) {
            List<NodeId> free = best.stream().filter(node -> !chosen.contains(node)).toList();
            chosen.addAll(ring.placement(zones).add(copies, chosen, free));
        }
        return chosen;
    }
}
