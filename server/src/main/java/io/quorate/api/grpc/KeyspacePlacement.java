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
import io.quorate.call.WireKeys;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.peer.PeerDirectory;
import io.quorate.peer.StoreCapacity;
import io.quorate.replica.api.Failure;
import io.quorate.transport.Responses;
import io.quorate.v1.AlterKeyspaceRequest;
import io.quorate.v1.CreateKeyspaceRequest;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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

    private final EventLoop loop;
    private final ServedGroup group;
    private final LocalGroups localGroups;
    private final GrpcErrors failures;
    private final PeerDirectory peers;
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    /** The number of keyspace creations that are proposed but not yet answered. */
    private int pendingCreations;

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

    /** The replicas and settings of a new quorum keyspace. Throws a gRPC error if invalid. */
    Route newRing(CreateKeyspaceRequest request, Members members) {
        return RingRequests.newRoute(request, members, localGroups.zones(), this::requireRingTypes);
    }

    /** The ring that an alteration asks for; empty if the request alters only limits. */
    Optional<Ring.Target> targetOf(AlterKeyspaceRequest request, int keyspace) {
        Ring ring = ringOf(keyspace).orElseThrow(KeyspaceErrors::deleted);
        if (!RingRequests.altersRing(request)) return Optional.empty();
        Predicate<NodeId> isUp = member -> !peers.isDisconnected(member);
        return Optional.of(
                RingRequests.target(
                        request, ring, this::placementMembers, localGroups.zones(), isUp));
    }

    /**
     * Reserves capacity for a new group or ring until the call is answered. Throws a gRPC error if
     * any member is at its limit, because each member holds every group and ring.
     */
    <T> StreamObserver<T> reserveCapacity(String name, StreamObserver<T> call) {
        if (group.state().keyspaces().named(name).isPresent()) return call;
        int stores = 1 + group.state().directory().locations().size() + pendingCreations;
        for (NodeId member : group.engineView().members().ids()) {
            StoreCapacity capacity = peers.capacity(member);
            if (stores >= capacity.stores() && capacity.stores() <= Directory.LOCATIONS_MAX)
                throw ApiError.KEYSPACE_FULL.notDone(capacity.explain(member));
        }
        pendingCreations++;
        return Observers.of(
                created -> {
                    pendingCreations--;
                    Responses.send(call, created);
                },
                refusal -> {
                    pendingCreations--;
                    call.onError(refusal);
                });
    }

    /** Throws a gRPC error unless all members support {@link ClusterVersion#WITH_RING_TYPES}. */
    void requireRingTypes(String feature) {
        requireVersion(feature, ClusterVersion.WITH_RING_TYPES);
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

    /** The protobuf description of a keyspace that is listed in this group's state. */
    io.quorate.v1.Keyspace toWire(Keyspace keyspace) {
        var plain = WireKeys.keyspace(keyspace, groupOf(keyspace));
        if (keyspace.replication() == Keyspace.Replication.CONSENSUS) return plain.build();
        for (ServedRing held : localGroups.rings().get()) {
            if (held.keyspace().id() == keyspace.id())
                return RingKeyspaceService.toWire(held, keyspace, ringOf(keyspace.id()));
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
     * All keyspaces of the cluster. The metadata group (group 1) lists their names. A keyspace's
     * details come from the local replica of the group that stores the keyspace.
     */
    List<Keyspace> keyspaces() {
        Map<GroupId, ServedGroup> held =
                localGroups.groups().get().stream()
                        .collect(Collectors.toMap(ServedGroup::id, each -> each));
        List<Keyspace> all = new ArrayList<>();
        for (Keyspace listed : group.state().keyspaces().all()) {
            ServedGroup home = held.getOrDefault(groupOf(listed), group);
            home.state().keyspaces().named(listed.name()).ifPresent(all::add);
        }
        return all;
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
