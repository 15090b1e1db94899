package io.quorate.api.admin;

import io.quorate.api.ring.RingRequests;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.call.Requests;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Route;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Members;
import io.quorate.core.planner.ClusterState;
import io.quorate.core.planner.InitialReplicas;
import io.quorate.core.planner.NodeLoads;
import io.quorate.core.planner.SiteState;
import io.quorate.peer.PeerDirectory;
import io.quorate.replica.api.Failure;
import io.quorate.v1.AlterKeyspaceRequest;
import io.quorate.v1.CreateKeyspaceRequest;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the nodes for new consensus groups and partitions, and for new or altered rings (the
 * replica sets of quorum keyspaces). Runs on the event loop.
 */
record KeyspacePlacement(
        ServedGroup group,
        LocalGroups localGroups,
        PeerDirectory peers,
        GrpcErrors failures,
        VersionChecks versions,
        StoreReservations reservations) {

    private static final int COPIES_DEFAULT = 3;

    /**
     * The members on which to place a new consensus group or quorum keyspace. Throws a gRPC error
     * if that is not possible now, as during a membership change.
     */
    Members placementMembers() {
        versions.require("this", ClusterVersion.WITH_GROUPS);
        Members members = group.engineView().members();
        if (members.isChanging()) throw failures.of(new Failure.ChangeInProgress());
        return members.founders();
    }

    /**
     * Makes the revisions of a new keyspace's consensus group start above {@code floor}. If the
     * keyspace reuses the name of a deleted keyspace, the new revisions also start above the
     * deleted keyspace's revisions.
     *
     * <p>This needs cluster version {@link ClusterVersion#WITH_REVISION_MARKS}. In an older
     * cluster, the method throws a gRPC error if {@code floor} is set, and otherwise returns {@code
     * route} unchanged.
     *
     * @param floor the minimum revision that the client asked for, or 0 for none
     */
    Route.InGroup aboveOldRevisions(Route.InGroup route, long floor) {
        if (floor == 0 && group.state().clusterVersion() < ClusterVersion.WITH_REVISION_MARKS)
            return route;
        versions.require("a floor of revisions", ClusterVersion.WITH_REVISION_MARKS);
        return route.withFirstRevision(floor == 0 ? 1 : floor);
    }

    /**
     * Chooses the nodes for a new consensus group that runs on only some members (a "placed"
     * group). Throws a gRPC error if too few members can take a replica.
     */
    Route.InGroup newPlacedGroup(EngineKind engine, int copies) {
        return newPlacedGroups(1, engine, copies).getFirst();
    }

    /**
     * Chooses the nodes for each group of a new partitioned keyspace. If {@code copies} is 0, each
     * group gets three replicas, or fewer if the primary site has fewer members.
     */
    List<Route.InGroup> newPartitions(int count, EngineKind engine, int copies) {
        versions.require("partitions", ClusterVersion.WITH_PARTITIONS);
        int members =
                SiteState.of(localGroups.placement().clusterState())
                        .getFirst()
                        .cluster()
                        .nodes()
                        .size();
        return newPlacedGroups(
                count, engine, copies == 0 ? Math.min(COPIES_DEFAULT, members) : copies);
    }

    private List<Route.InGroup> newPlacedGroups(int count, EngineKind engine, int copies) {
        versions.requirePlacement();
        ClusterState cluster = localGroups.placement().clusterState();
        Requests.check(PlacementRules.whyInvalidCopies(copies, cluster.members()));
        List<NodeId> reserved = reservations.reservedNodes();
        List<Route.InGroup> routes = new ArrayList<>();
        while (routes.size() < count) {
            InitialReplicas founders = InitialReplicas.choose(cluster, copies, reserved);
            String room =
                    routes.isEmpty()
                            ? ""
                            : "the members have room for only "
                                    + routes.size()
                                    + " partitions: choose fewer, or add members. Then ";
            if (founders.whyTooFew().isPresent())
                throw ApiError.UNFIT_CHANGE.notDone(room + founders.whyTooFew().get());
            routes.add(
                    Route.InGroup.placedOn(engine, copies, founders.voters(), founders.learners())
                            .inEpoch(cluster.members().epoch()));
            reserved.addAll(reservations.nodesOf(routes.getLast()));
        }
        return routes;
    }

    /** The replicas and settings of a new quorum keyspace. Throws a gRPC error if invalid. */
    Route newRing(CreateKeyspaceRequest request, Members members) {
        return RingRequests.newRoute(
                request,
                ringHosts(members, List.of()),
                localGroups.zones(),
                versions::requireRingTypes);
    }

    /**
     * The members that can hold a replica of a quorum (leaderless) keyspace. Normally these are the
     * cluster's voting members. Two more rules apply if the cluster uses placement, the feature
     * that assigns replicas to selected members:
     *
     * <ul>
     *   <li>A learner (non-voting member) of the primary site qualifies too, if it already holds a
     *       replica of this keyspace or has room for one.
     *   <li>A member is excluded if it is being drained, or if it is down and holds no replica of
     *       this keyspace. This rule is skipped if it would leave fewer candidates than the cluster
     *       has voters.
     * </ul>
     */
    private SortedSet<NodeId> ringHosts(Members members, List<NodeId> replicas) {
        var hosts = new TreeSet<>(members.voters());
        if (!localGroups.directory().usesPlacement()) return hosts;
        ClusterState primary =
                SiteState.of(localGroups.placement().clusterState()).getFirst().cluster();
        var loads = new NodeLoads(primary);
        for (NodeId node : primary.nodes().keySet()) {
            if (replicas.contains(node) || loads.whyNoRing(node, 0).isEmpty()) hosts.add(node);
        }
        var staying = new TreeSet<>(hosts);
        staying.removeAll(primary.directory().placement().draining());
        staying.removeIf(node -> !primary.isUp(node) && !replicas.contains(node));
        if (staying.size() >= members.voters().size()) return staying;
        return hosts;
    }

    /**
     * The settings and replicas that a quorum (leaderless) keyspace will have after this alter
     * request; empty if the request changes only the keyspace's limits.
     */
    Optional<Ring.Target> targetOf(AlterKeyspaceRequest request, Ring ring) {
        if (!RingRequests.altersRing(request)) return Optional.empty();
        Predicate<NodeId> isUp = member -> !peers.isDisconnected(member);
        return Optional.of(
                RingRequests.target(
                        request,
                        ring,
                        () -> ringHosts(placementMembers(), ring.replicas()),
                        localGroups.zones(),
                        isUp));
    }

    /**
     * The consensus engine (Raft or Paxos) with the given name. An empty name selects the engine of
     * the consensus group that serves the request. Throws a gRPC error for an unknown name.
     */
    EngineKind engine(String word) {
        if (word.isEmpty()) return group.engine();
        List<String> all = Stream.of(EngineKind.values()).map(EngineKind::word).toList();
        String unknown = "the engine is none of " + String.join(", ", all);
        return EngineKind.named(word).orElseThrow(() -> GrpcErrors.invalid(unknown));
    }
}
