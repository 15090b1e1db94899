package io.quorate.cli.doctor;

import io.quorate.client.Groups;
import io.quorate.v1.GroupReplicaFacts;
import io.quorate.v1.LocationFacts;
import io.quorate.v1.RingReplicaFacts;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One quorum keyspace (leaderless, Dynamo-style), as its replicas describe it. */
record RingState(ClusterView cluster, LocationFacts location) {

    String keyspace() {
        return location.getKeyspace();
    }

    List<String> replicas() {
        return location.getReplicasList();
    }

    List<String> leavers() {
        return location.getRing().getLeavingList();
    }

    List<String> holders() {
        return Stream.concat(replicas().stream(), leavers().stream()).toList();
    }

    int r() {
        return location.getRing().getR();
    }

    int w() {
        return location.getRing().getW();
    }

    /**
     * The ids of the available replicas whose reported state passes the given test. A replica is
     * available if its node answered {@code kvctl doctor} and still takes part in replication.
     * Replicas that are leaving the keyspace's replica set are tested too.
     */
    List<String> where(Predicate<RingReplicaFacts> holds) {
        return holders().stream()
                .filter(id ->
                        cluster.node(id)
                                .filter(cluster::takesPart)
                                .flatMap(node -> node.ringReplica(location.getGroup()))
                                .filter(holds)
                                .isPresent())
                .toList();
    }

    /**
     * The ids of the replicas that serve reads and writes. A member of an older release does not
     * report this, and is assumed to serve.
     */
    List<String> serving() {
        List<String> serving = new ArrayList<>(where(RingReplicaFacts::getServing));
        Node.ids(cluster.in(Node.State.OLDER_RELEASE)).stream()
                .filter(replicas()::contains)
                .forEach(serving::add);
        return serving;
    }

    /**
     * The ids of the replicas that still have every write that they acknowledged: the serving
     * replicas, and those that are leaving the keyspace's replica set.
     */
    List<String> complete() {
        return Stream.concat(serving().stream(), where(RingReplicaFacts::getLeaving).stream())
                .toList();
    }

    boolean lacksQuorum() {
        return serving().size() < Math.max(r(), w());
    }

    /**
     * Whether the keyspace must wait for an unavailable replica, which might hold the only complete
     * copy of the data. True if both of these hold:
     *
     * <ul>
     *   <li>A replica that is leaving the replica set is unavailable, so it cannot hand over its
     *       keys.
     *   <li>Every available replica is missing some writes.
     * </ul>
     */
    boolean waitsForLeavers() {
        return complete().isEmpty()
                && leavers().stream()
                        .anyMatch(id -> cluster.node(id).filter(cluster::takesPart).isEmpty());
    }

    /**
     * Whether the keyspace can be exported from this node alone. The node must have a serving
     * replica of the keyspace. The node's copy of the cluster's metadata must also be free of
     * corruption, because the export looks the keyspace up in that metadata.
     */
    boolean canBeExportedFrom(Node node) {
        return node.ringReplica(location.getGroup())
                        .filter(RingReplicaFacts::getServing)
                        .isPresent()
                && node.replica(Groups.FIRST).filter(GroupReplicaFacts::getCorrupt).isEmpty();
    }

    boolean awaitsRecovery() {
        return serving().isEmpty() && !where(RingReplicaFacts::getAwaitsRecovery).isEmpty();
    }

    /** The data that the keyspace loses if only the replicas on the nodes {@code kept} remain. */
    Optional<Loss> lossWithOnly(Collection<Node> kept) {
        int complete = 0;
        boolean hasKeys = false;
        for (Node node : kept) {
            if (!holders().contains(node.id())) continue;
            RingReplicaFacts replica =
                    node.ringReplica(location.getGroup())
                            .orElse(RingReplicaFacts.getDefaultInstance());
            boolean isComplete =
                    replica.getServing()
                            || replica.getLeaving()
                            || node.is(Node.State.OLDER_RELEASE);
            if (isComplete) complete++;
            // If a node's data directory is too damaged to start from, assume that it has keys. The
            // facts about that node come from 'kvd --inspect', which does not count keys.
            hasKeys |= isComplete || replica.getKeys() > 0 || node.is(Node.State.DAMAGED);
        }
        if (!hasKeys) return Optional.of(loss(Loss.Extent.ALL));
        boolean mayLose = complete == 0 || replicas().size() - complete >= w();
        return mayLose ? Optional.of(loss(Loss.Extent.UNREPLICATED)) : Optional.empty();
    }

    Loss loss(Loss.Extent extent) {
        return new Loss(keyspace(), extent, 0, false);
    }
}
