package io.quorate.api.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.call.ApiError;
import io.quorate.call.Observers;
import io.quorate.core.NodeId;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.peer.PeerDirectory;
import io.quorate.peer.StoreCapacity;
import io.quorate.transport.Responses;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.stream.Collectors;

/**
 * Enforces each member's limit on its number of stores. A member has one store for each replica
 * that it holds. The count includes keyspaces whose creation is proposed but not yet applied. Runs
 * on the event loop.
 */
final class StoreReservations {

    private final ServedGroup group;
    private final PeerDirectory peers;

    /**
     * Where each keyspace that is being created will be stored. An entry is added when the creation
     * is proposed, and removed when the call is answered.
     */
    private final List<Route> pendingCreations = new ArrayList<>();

    StoreReservations(ServedGroup group, PeerDirectory peers) {
        this.group = group;
        this.peers = peers;
    }

    /**
     * The nodes that will store the keyspaces now being created, with one entry per replica. A node
     * can therefore appear several times. The caller may modify the list.
     */
    List<NodeId> reservedNodes() {
        List<NodeId> reserved = new ArrayList<>();
        pendingCreations.forEach(route -> reserved.addAll(nodesOf(route)));
        return reserved;
    }

    /**
     * Reserves room on the members for the replicas of a new keyspace. Throws a gRPC error if a
     * member that would get a replica is at its limit on stores (one store per replica).
     *
     * @param name the new keyspace's name. If that keyspace already exists, nothing is reserved
     * @param added where the new keyspace's replicas will be stored
     * @return the observer to use in place of {@code call}. Answering through it releases the
     *     reservation
     */
    <T> StreamObserver<T> reserve(
            String name, List<? extends Route> added, StreamObserver<T> call) {
        if (group.state().keyspaces().named(name).isPresent()) return call;
        List<Route> routes = new ArrayList<>(pendingCreations);
        routes.addAll(added);
        group.state().directory().locations().forEach(location -> routes.add(location.route()));
        Map<NodeId, Long> held =
                routes.stream()
                        .flatMap(route -> nodesOf(route).stream())
                        .collect(Collectors.groupingBy(node -> node, Collectors.counting()));
        for (NodeId member :
                added.stream().flatMap(route -> nodesOf(route).stream()).distinct().toList()) {
            long stores = held.get(member);
            StoreCapacity capacity = peers.capacity(member);
            if (stores >= capacity.stores() && capacity.stores() <= Directory.LOCATIONS_MAX)
                throw ApiError.KEYSPACE_FULL.notDone(capacity.explain(member));
            if (stores > Directory.LOCATIONS_MAX && group.state().directory().hasPlacedGroups())
                throw ApiError.KEYSPACE_FULL.notDone(
                        member
                                + " holds "
                                + Directory.LOCATIONS_MAX
                                + " groups, which is the most: add members");
        }
        pendingCreations.addAll(added);
        return Observers.of(
                created -> {
                    added.forEach(pendingCreations::remove);
                    Responses.send(call, created);
                },
                refusal -> {
                    added.forEach(pendingCreations::remove);
                    call.onError(refusal);
                });
    }

    /** The nodes that hold the replicas of a keyspace or partition, given its route. */
    SortedSet<NodeId> nodesOf(Route route) {
        return route instanceof Route.InGroup inGroup && inGroup.placed().isPresent()
                ? inGroup.placed().get().nodes()
                : group.engineView().members().ids();
    }
}
