package io.quorate.api.grpc;

import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.api.ring.RingKeyspaceService;
import io.quorate.api.ring.RingRequests;
import io.quorate.api.ring.ServedRing;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.call.Observers;
import io.quorate.call.Requests;
import io.quorate.call.WireKeys;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.planner.ClusterState;
import io.quorate.core.planner.Founders;
import io.quorate.core.planner.NodeLoads;
import io.quorate.core.planner.SiteState;
import io.quorate.peer.PeerDirectory;
import io.quorate.peer.StoreCapacity;
import io.quorate.replica.api.Failure;
import io.quorate.replica.placement.NodeReports;
import io.quorate.transport.Responses;
import io.quorate.v1.AlterKeyspaceRequest;
import io.quorate.v1.CreateKeyspaceRequest;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides where to store keyspaces that have their own group or replica set, and describes them to
 * clients. Runs on the event loop.
 */
final class KeyspacePlacement {

    /** How long the response to a keyspace deletion may wait for the name to become reusable. */
    private static final long NAME_RELEASE_SECONDS_MAX = 2;

    private static final int COPIES_DEFAULT = 3;

    private final EventLoop loop;
    private final ServedGroup group;
    private final LocalGroups localGroups;
    private final GrpcErrors failures;
    private final PeerDirectory peers;
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    /** The routes of the keyspace creations that are proposed but not yet answered. */
    private final List<Route> pendingCreations = new ArrayList<>();

    KeyspacePlacement(ServiceContext node, ServedGroup group, GrpcErrors failures) {
        this.peers = node.links().directory();
        this.loop = node.loop();
        this.group = group;
        this.localGroups = node.localGroups();
        this.failures = failures;
    }

    /**
     * The members on which to place a new consensus group or quorum keyspace. Throws a gRPC error
     * if that is not possible now, as during a membership change.
     */
    Members placementMembers() {
        requireVersion("this", ClusterVersion.WITH_GROUPS);
        Members members = group.engineView().members();
        if (members.isChanging()) throw failures.of(new Failure.ChangeInProgress());
        return members.founders();
    }

    boolean isOfFirstGroup() {
        return group.id().isFirst();
    }

    /** Throws a gRPC error unless the cluster can have placed groups. */
    void requirePlacement() {
        requireVersion("placement", ClusterVersion.WITH_PLACEMENT);
    }

    /**
     * The route of a new group that begins above the high-water marks, if the cluster keeps them.
     * Throws a gRPC error if it does not, and {@code floor} is not 0.
     */
    Route.InGroup aboveMarks(Route.InGroup route, long floor) {
        if (floor == 0 && group.state().clusterVersion() < ClusterVersion.WITH_REVISION_MARKS)
            return route;
        requireVersion("a floor of revisions", ClusterVersion.WITH_REVISION_MARKS);
        return route.withFirstRevision(floor == 0 ? 1 : floor);
    }

    /** Chooses the nodes of a new placed group. Throws a gRPC error if too few can take it. */
    Route.InGroup newPlacedGroup(EngineKind engine, int copies) {
        return newPlacedGroups(1, engine, copies).getFirst();
    }

    /**
     * The groups of a new partitioned keyspace. 0 copies mean three, or all members of the site.
     */
    List<Route.InGroup> newPartitions(int count, EngineKind engine, int copies) {
        requireVersion("partitions", ClusterVersion.WITH_PARTITIONS);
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
        requirePlacement();
        ClusterState cluster = localGroups.placement().clusterState();
        Requests.check(PlacementRules.whyInvalidCopies(copies, cluster.members()));
        List<NodeId> reserved = new ArrayList<>();
        pendingCreations.forEach(route -> reserved.addAll(nodesOf(route)));
        List<Route.InGroup> routes = new ArrayList<>();
        while (routes.size() < count) {
            Founders founders = Founders.choose(cluster, copies, reserved);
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
            reserved.addAll(nodesOf(routes.getLast()));
        }
        return routes;
    }

    /** The nodes that hold a store of a group or ring. */
    private SortedSet<NodeId> nodesOf(Route route) {
        return route instanceof Route.InGroup its && its.placed().isPresent()
                ? its.placed().get().nodes()
                : group.engineView().members().ids();
    }

    /** The replicas and settings of a new quorum keyspace. Throws a gRPC error if invalid. */
    Route newRing(CreateKeyspaceRequest request, Members members) {
        return RingRequests.newRoute(
                request,
                ringHosts(members, List.of()),
                localGroups.zones(),
                this::requireRingTypes);
    }

    /**
     * The members that may hold a ring's replica. These are the voters. With placement, they are
     * also the primary site's learners that hold one or can take one. Members that are draining or
     * down are left out, if others can stand in.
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

    /** The ring that an alteration asks for; empty if the request alters only limits. */
    Optional<Ring.Target> targetOf(AlterKeyspaceRequest request, int keyspace) {
        Ring ring = ringOf(keyspace).orElseThrow(KeyspaceErrors::deleted);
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
     * Reserves capacity for new groups or rings until the call is answered. Throws a gRPC error if
     * one of the members that would hold them is at its limit.
     */
    <T> StreamObserver<T> reserveCapacity(
            String name, List<? extends Route> added, StreamObserver<T> call) {
        if (group.state().keyspaces().named(name).isPresent()) return call;
        List<Route> routes = new ArrayList<>(pendingCreations);
        routes.addAll(added);
        group.state().directory().locations().forEach(location -> routes.add(location.route()));
        Map<NodeId, Long> held =
                routes.stream()
                        .flatMap(its -> nodesOf(its).stream())
                        .collect(Collectors.groupingBy(node -> node, Collectors.counting()));
        for (NodeId member :
                added.stream().flatMap(its -> nodesOf(its).stream()).distinct().toList()) {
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

    /** Throws a gRPC error unless all members support {@link ClusterVersion#WITH_RING_TYPES}. */
    void requireRingTypes(String feature) {
        requireVersion(feature, ClusterVersion.WITH_RING_TYPES);
    }

    /**
     * Throws a gRPC error unless the cluster has {@link ClusterVersion#WITH_TENANTS}. A new group
     * raises its own version a moment after its election, so group 1's counts too.
     */
    void requireTenants(String feature) {
        if (localGroups.firstState().clusterVersion() < ClusterVersion.WITH_TENANTS)
            requireVersion(feature, ClusterVersion.WITH_TENANTS);
    }

    private void requireVersion(String feature, int version) {
        if (group.state().clusterVersion() < version)
            throw GrpcErrors.unsupported(ClusterVersion.neededFor(feature, version) + "; not done");
    }

    /**
     * The replica set of a quorum keyspace; empty for other keyspaces. Always empty outside the
     * metadata group, because only that group stores the keyspace directory.
     */
    Optional<Ring> ringOf(int keyspace) {
        return group.state().directory().locations().stream()
                .filter(home -> home.keyspace().id() == keyspace)
                .findAny()
                .flatMap(KeyspaceLocation::ring);
    }

    /**
     * The consensus engine with this name, or this group's engine if the name is empty. Throws a
     * gRPC error for an unknown name.
     */
    EngineKind engine(String word) {
        if (word.isEmpty()) return group.engine();
        List<String> all = Stream.of(EngineKind.values()).map(EngineKind::word).toList();
        String unknown = "the engine is none of " + String.join(", ", all);
        return EngineKind.named(word).orElseThrow(() -> GrpcErrors.invalid(unknown));
    }

    /**
     * The quorum keyspace with this name. Always empty if this object serves a group other than
     * group 1, because only group 1 alters and deletes quorum keyspaces.
     */
    Optional<Keyspace> quorumKeyspace(String name) {
        return localGroups
                .directory()
                .named(name)
                .filter(home -> group.id().isFirst() && home.ring().isPresent())
                .map(KeyspaceLocation::keyspace);
    }

    /**
     * The keyspace with this name, if group 1 must delete it in place of a group. That holds for a
     * quorum keyspace, a partitioned one, and for a placed group most of whose nodes were removed
     * from the cluster.
     */
    Optional<Keyspace> deletedByDirectory(String name) {
        Members cluster = group.engineView().members();
        return localGroups
                .directory()
                .named(name)
                .filter(
                        home ->
                                group.id().isFirst()
                                        && (home.ring().isPresent()
                                                || home.partition().isPresent()
                                                || home.placed()
                                                        .filter(set -> set.hasNoMajorityIn(cluster))
                                                        .isPresent()))
                .map(KeyspaceLocation::keyspace);
    }

    /** The location of a partitioned keyspace's first partition. Always empty outside group 1. */
    Optional<KeyspaceLocation> partitioned(String name) {
        return group.state().directory().named(name).filter(its -> its.partition().isPresent());
    }

    /** Throws a gRPC error if a partitioned keyspace has this name. */
    void requireNoPartitions(String name) {
        Optional<KeyspaceLocation> first = partitioned(name);
        if (first.isEmpty()) return;
        String state =
                first.get().isDeleting()
                        ? "is being deleted, which ends when each partition has a leader: see"
                                + " 'kvctl placement'"
                        : "exists";
        throw ApiError.KEYSPACE_EXISTS.notDone("keyspace '" + name + "' " + state);
    }

    /** The protobuf description of a keyspace that is listed in this group's state. */
    io.quorate.v1.Keyspace toWire(Keyspace keyspace) {
        var plain = WireKeys.keyspace(keyspace, groupOf(keyspace));
        partitioned(keyspace.name())
                .flatMap(KeyspaceLocation::partition)
                .ifPresent(its -> plain.setPartitioning(WireKeys.partitioner(its).toWire()));
        if (keyspace.limits().historyBytesMax() > 0)
            plain.setHistoryBytes(group.state().keyspaces().history().bytes());
        if (keyspace.replication() == Keyspace.Replication.CONSENSUS) return plain.build();
        for (ServedRing held : localGroups.rings().get()) {
            if (held.keyspace().id() == keyspace.id())
                return RingKeyspaceService.toWire(held, keyspace, ringOf(keyspace.id())).toBuilder()
                        .setSizeUnknown(!held.knowsSize())
                        .build();
        }
        ringOf(keyspace.id()).map(RingKeyspaceService::toWire).ifPresent(plain::setRing);
        return plain.build();
    }

    /** The group that the keyspace directory lists for a keyspace; this group if it lists none. */
    private GroupId groupOf(Keyspace keyspace) {
        return group.state()
                .directory()
                .named(keyspace.name())
                .map(KeyspaceLocation::group)
                .orElse(group.id());
    }

    /**
     * The keyspaces of the cluster that pass a filter. The metadata group (group 1) lists their
     * names. A keyspace's details come from the local replica of its group, or else from that
     * group's last report.
     */
    List<io.quorate.v1.Keyspace> keyspaces(IntPredicate isWanted) {
        Map<GroupId, ServedGroup> held =
                localGroups.groups().get().stream()
                        .collect(Collectors.toMap(ServedGroup::id, each -> each));
        Map<Integer, List<KeyspaceLocation>> homes =
                group.state().directory().locations().stream()
                        .collect(Collectors.groupingBy(its -> its.keyspace().id()));
        List<io.quorate.v1.Keyspace> all = new ArrayList<>();
        for (Keyspace listed : group.state().keyspaces().all()) {
            if (!isWanted.test(listed.id())) continue;
            List<KeyspaceLocation> locations = homes.getOrDefault(listed.id(), List.of());
            // Only some partitions may be left, and their sum would pass for the keyspace.
            if (locations.stream().anyMatch(KeyspaceLocation::isDeleting)) continue;
            List<io.quorate.v1.Keyspace> parts =
                    locations.isEmpty()
                            ? List.of(toWire(listed))
                            : locations.stream()
                                    .flatMap(its -> current(its, held).stream())
                                    .toList();
            if (!parts.isEmpty()) all.add(WireKeys.sum(parts).build());
        }
        return all;
    }

    /** What a group or ring holds now; empty if it has deleted its keyspace. */
    private Optional<io.quorate.v1.Keyspace> current(
            KeyspaceLocation location, Map<GroupId, ServedGroup> held) {
        GroupId id = location.group();
        Keyspace listed = location.keyspace();
        if (location.ring().isPresent())
            return group.state().keyspaces().named(listed.name()).map(this::toWire);
        ServedGroup home = held.get(id);
        Optional<ReplicaSet> placed = localGroups.directory().replicasOf(id);
        boolean hasData = home != null && home.state().applied().index() > 0;
        if (hasData
                && placed.stream()
                        .allMatch(set -> !set.isLost() && home.serves(localGroups.directory())))
            return home.state().keyspaces().named(listed.name()).map(this::toWire);
        Optional<NodeReports.Leader> leader =
                placed.flatMap(set -> localGroups.placement().reports().lastLeader(id, set));
        if (leader.isEmpty()) return Optional.of(withoutSize(location));
        // The last report of a silent leader may lack any number of writes. Its numbers stay in the
        // response, because a client before 0.5.0 would show their absence as an empty keyspace.
        boolean isSilent = !localGroups.placement().reports().isUp(leader.get().node());
        return leader.get()
                .report()
                .contents()
                .map(its -> listed.with(its.limits()).with(its.usage()))
                .map(last -> isSilent ? withUnknownSize(location, last) : toWire(last));
    }

    /** Describes a keyspace or partition whose group is lost, or has not reported to this node. */
    private io.quorate.v1.Keyspace withoutSize(KeyspaceLocation location) {
        return withUnknownSize(location, location.keyspace());
    }

    private io.quorate.v1.Keyspace withUnknownSize(KeyspaceLocation location, Keyspace lastKnown) {
        Members cluster = group.engineView().members();
        return toWire(lastKnown).toBuilder()
                .setSizeUnknown(true)
                .setLost(location.placed().filter(set -> set.hasNoReplicaIn(cluster)).isPresent())
                .build();
    }

    /** Describes a keyspace that group 1 is about to delete in place of its placed group. */
    Optional<io.quorate.v1.Keyspace> withoutMajority(String name) {
        return group.state()
                .directory()
                .named(name)
                .filter(its -> its.placed().isPresent())
                .map(this::withoutSize);
    }

    /** Delays the response to a keyspace's deletion until the client can reuse the name. */
    <T> StreamObserver<T> afterNameIsFree(StreamObserver<T> call) {
        if (group.id().isFirst()) return call;
        return Observers.of(
                deleted -> {
                    var _ = end.thenRun(() -> Responses.send(call, deleted));
                    var _ = loop.schedule(this::ended, NAME_RELEASE_SECONDS_MAX, TimeUnit.SECONDS);
                },
                call::onError);
    }

    /**
     * Called when this node stops serving the group. If the group's keyspace was deleted, its name
     * can now be reused. So this method sends the responses to the delete requests, which were held
     * back until now.
     */
    void ended() {
        end.complete(null);
    }
}
