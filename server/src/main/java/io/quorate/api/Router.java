package io.quorate.api;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.quorate.api.MethodSpec.Target;
import io.quorate.api.forward.LeaderForwarder;
import io.quorate.api.forward.MemberForwarder;
import io.quorate.api.forward.ReplicaForwarder;
import io.quorate.auth.KnownRights;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.peer.PeerDirectory;
import io.quorate.replica.api.Failure;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.RequestContext;
import io.quorate.wire.ClusterHeader;
import io.quorate.wire.GroupHeader;
import io.quorate.wire.KeyspaceHeader;
import io.quorate.wire.RedirectHeader;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Decides where a call is served: in which group, and at which member. This is the only place that
 * routes calls. Runs on the event loop.
 */
public final class Router {

    /** What a request uses if it names no keyspace: the default one, always in group 1. */
    private static final List<String> ONLY_DEFAULT = List.of("");

    private record Group(GroupCalls calls, Map<String, ServerMethodDefinition<?, ?>> methods) {}

    private final Supplier<Directory> directory;
    private final KnownRights known;
    private final PeerDirectory peers;
    private final MemberForwarder members;
    private final ReplicaForwarder replicas;
    private final Map<String, ServerMethodDefinition<?, ?>> nodeMethods;
    private final Map<GroupId, Group> groups = new HashMap<>();

    /**
     * @param directory the newest directory of groups that this node has seen
     * @param nodeServices the services that belong to no group, such as the health check
     */
    public Router(
            Supplier<Directory> directory,
            KnownRights known,
            PeerDirectory peers,
            MemberForwarder members,
            ReplicaForwarder replicas,
            List<ServerServiceDefinition> nodeServices) {
        this.directory = directory;
        this.known = known;
        this.peers = peers;
        this.members = members;
        this.replicas = replicas;
        this.nodeMethods = byName(nodeServices);
    }

    /** The methods of services, by their full names. */
    static Map<String, ServerMethodDefinition<?, ?>> byName(
            List<ServerServiceDefinition> services) {
        Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
        for (ServerServiceDefinition service : services) {
            for (var method : service.getMethods())
                methods.put(method.getMethodDescriptor().getFullMethodName(), method);
        }
        return methods;
    }

    public void add(GroupId group, GroupCalls calls) {
        groups.put(group, new Group(calls, byName(calls.services())));
    }

    public void remove(GroupId group) {
        groups.remove(group).calls().onStop().run();
    }

    public void stop() {
        replicas.stop();
        groups.values().forEach(group -> group.calls().onStop().run());
    }

    /** The group named in the headers, by default 1. Throws a gRPC error for an invalid number. */
    static GroupId groupOf(Metadata headers) {
        try {
            return namesGroup(headers)
                    ? new GroupId(Integer.parseInt(headers.get(GroupHeader.KEY)))
                    : GroupId.FIRST;
        } catch (IllegalArgumentException noNumber) {
            throw GrpcErrors.invalid("the header quorate-group is no number from 1 to 2^31 - 1");
        }
    }

    private static boolean namesGroup(Metadata headers) {
        return headers.containsKey(GroupHeader.KEY) && !isAuto(headers);
    }

    /** Whether the client chooses the group itself, as the Java client does. */
    static boolean isRoutedByClient(Metadata headers) {
        return namesGroup(headers)
                || RedirectHeader.isIn(headers)
                || (headers.containsKey(ClusterHeader.KEY) && !isAuto(headers));
    }

    private static boolean isAuto(Metadata headers) {
        return GroupHeader.AUTO.equals(headers.get(GroupHeader.KEY));
    }

    /** The keyspaces by which to route a request; none if the client does its own routing. */
    static <Q> Target targetOf(MethodSpec<Q> spec, Q request, Metadata headers) {
        if (spec.target().isEmpty() || RedirectHeader.isIn(headers) || namesGroup(headers))
            return Target.NONE;
        Target target = spec.target().get().apply(request);
        if (target.keyspaces().equals(ONLY_DEFAULT)) return Target.NONE;
        RequestContext context = target.context();
        boolean isInSession =
                context.getLevel() == ConsistencyLevel.SESSION
                        || !context.getSessionToken().isEmpty();
        // Send exactly-once writes to the default group, group 1, whatever their keyspace: a client
        // id is valid in only one group. Do the same for session requests, unless they ask for
        // automatic routing: the Java client 0.1.0 assumes that a session's revisions all come from
        // group 1. If the keyspace is in another group, group 1 returns an error that tells the
        // client which header to set.
        if (context.getClientId() != 0 || (isInSession && !isAuto(headers))) return Target.NONE;
        // Do not route a Java client's request to a quorum keyspace: the client omits the required
        // quorum options and causal contexts until it knows that the keyspace is one. The request
        // goes to group 1 (the default) instead, whose error tells the client the keyspace's kind.
        // A Java client is recognized by its cluster header.
        boolean mayBeJavaClient = headers.containsKey(ClusterHeader.KEY) && !isAuto(headers);
        return mayBeJavaClient ? target.neverRing() : target;
    }

    /**
     * Whether this node does not know the keyspace by which the request is routed. It may have just
     * been created through another member.
     */
    boolean isUnknown(Target target) {
        return lowest(target)
                .filter(name -> directory.get().named(name).isEmpty() && !known.hasKeyspace(name))
                .isPresent();
    }

    /**
     * The group or quorum keyspace that serves the request's keyspaces. Empty if the routing table
     * does not list them. Keyspaces of group 1, the metadata group, are never listed there.
     */
    Optional<GroupId> locate(Target target) {
        return lowest(target)
                .flatMap(directory.get()::named)
                .filter(location -> location.ring().isEmpty() || target.mayBeRing())
                .map(KeyspaceLocation::group);
    }

    /**
     * Returns the request's keyspace with the lowest group number. An unknown keyspace counts as
     * being in the metadata group, which has number 1.
     */
    private Optional<String> lowest(Target target) {
        List<String> names = target.keyspaces();
        if (names.isEmpty()) return Optional.empty();
        if (names.size() == 1) return Optional.of(names.getFirst());
        return names.stream().min(Comparator.comparing(this::groupOf));
    }

    private GroupId groupOf(String keyspace) {
        return directory.get().named(keyspace).map(KeyspaceLocation::group).orElse(GroupId.FIRST);
    }

    /** The forwarder for a client's call, if the call needs a leader and another member leads. */
    Optional<LeaderForwarder> forwarder(MethodSpec<?> spec, GroupId group, Metadata headers) {
        if (!spec.is(MethodSpec.Trait.AT_LEADER)
                || RedirectHeader.isIn(headers)
                || members.isForOther(headers)
                || elsewhere(spec, group).isPresent()) return Optional.empty();
        return Optional.ofNullable(groups.get(group))
                .flatMap(its -> its.calls().forwarder())
                .filter(LeaderForwarder::hasOtherLeader);
    }

    /**
     * Forwards a client's call to the member that its header names, to a node that holds its group,
     * or to the leader. Empty if this node is to serve it. Throws a gRPC error if the call must go
     * to another node, and is not forwarded.
     *
     * @param first the call's first request, if that has arrived
     */
    <Q, A> Optional<ServerCall.Listener<Q>> forward(
            MethodSpec<Q> spec,
            GroupId group,
            ServerCall<Q, A> call,
            Metadata headers,
            Optional<Q> first) {
        requireNotLost(spec, group);
        if (members.isForOther(headers))
            return Optional.of(members.forward(call, headers, errors(group)));
        Optional<ReplicaSet> placed = elsewhere(spec, group);
        if (placed.isPresent())
            return Optional.of(forward(spec, placed.get(), call, headers, errors(group)));
        String name = spec.method().getFullMethodName();
        return forwarder(spec, group, headers)
                .filter(_ -> hosted(group).methods().containsKey(name))
                .flatMap(leader -> first.flatMap(request -> leader.forward(call, request)));
    }

    private <Q, A> ServerCall.Listener<Q> forward(
            MethodSpec<Q> spec,
            ReplicaSet placed,
            ServerCall<Q, A> call,
            Metadata headers,
            GrpcErrors ofGroup) {
        if (spec.is(MethodSpec.Trait.OF_MEMBER)) throw ofGroup.noReplica(placed.nodes());
        // A watch does not follow redirects.
        boolean isStream = spec.method().getType() == MethodDescriptor.MethodType.SERVER_STREAMING;
        boolean isRead = isStream || spec.is(MethodSpec.Trait.READ_ONLY);
        boolean isForAnyReplica = isRead && !spec.is(MethodSpec.Trait.AT_LEADER);
        if (RedirectHeader.isIn(headers) && !isStream) {
            var redirect = replicas.redirect(placed, isForAnyReplica, ofGroup);
            if (redirect.isPresent()) throw redirect.get();
        }
        var passed = new Metadata();
        passed.merge(headers, Set.of(KeyspaceHeader.KEY, ReplicaForwarder.NEEDS_LEADER));
        return replicas.forward(call, passed, isRead, placed, ofGroup);
    }

    /** Throws a gRPC error if a peer's call is for a placed group that this node does not serve. */
    void requireReplica(MethodSpec<?> spec, GroupId group) {
        requireNotLost(spec, group);
        Optional<ReplicaSet> placed = elsewhere(spec, group);
        if (placed.isEmpty()) return;
        throw spec.is(MethodSpec.Trait.OF_MEMBER)
                ? errors(group).noReplica(placed.get().nodes())
                : replicas.redirect(placed.get(), false, errors(group))
                        .orElseGet(() -> errors(group).of(new Failure.NotLeader(Optional.empty())));
    }

    private void requireNotLost(MethodSpec<?> spec, GroupId group) {
        if (!MethodSpecs.isOfGrpc(spec.method())) requireNotLost(group);
    }

    /** Throws a gRPC error if a group has lost its data. */
    public void requireNotLost(GroupId group) {
        if (group.isFirst()) return;
        Optional<KeyspaceLocation> lost =
                directory.get().find(group).filter(KeyspaceLocation::isLost);
        if (lost.isPresent()) throw KeyspaceErrors.lost(lost.get());
    }

    /** The replica set of a call's group, if that is placed and this node cannot serve the call. */
    private Optional<ReplicaSet> elsewhere(MethodSpec<?> spec, GroupId id) {
        if (id.isFirst()) return Optional.empty();
        Group group = groups.get(id);
        if (group != null
                && !spec.is(MethodSpec.Trait.OF_ETCD)
                && (group.calls().serves().getAsBoolean() || spec.is(MethodSpec.Trait.OF_MEMBER)))
            return Optional.empty();
        return nodeMethods.containsKey(spec.method().getFullMethodName())
                ? Optional.empty()
                : directory.get().replicasOf(id);
    }

    /** Whether calls for a group that this node does not serve can go to other nodes. */
    public boolean isPlaced(GroupId group) {
        return directory.get().replicasOf(group).isPresent();
    }

    /** Whether a group holds only a part of its keyspace. */
    public boolean isPartition(GroupId group) {
        return !group.isFirst()
                && directory.get().find(group).flatMap(KeyspaceLocation::partition).isPresent();
    }

    /** Whether a placed group has a leader, by the reports of its nodes. */
    public boolean hasLeaderElsewhere(GroupId group) {
        return directory
                .get()
                .replicasOf(group)
                .flatMap(set -> replicas.leader(group, set))
                .isPresent();
    }

    /** This node's handler of a method in a group. Throws a gRPC error if there is none. */
    @SuppressWarnings("unchecked") // Methods with the same name have the same types.
    <Q, A> ServerCallHandler<Q, A> handler(GroupId id, MethodDescriptor<Q, A> method) {
        String name = method.getFullMethodName();
        ServerMethodDefinition<?, ?> served =
                nodeMethods.containsKey(name)
                        ? nodeMethods.get(name)
                        : hosted(id).methods().get(name);
        if (served != null) return (ServerCallHandler<Q, A>) served.getServerCallHandler();
        if (directory.get().find(id).flatMap(KeyspaceLocation::ring).isEmpty())
            errors(id).requireFirstGroup();
        throw KeyspaceErrors.needsConsensus(name.substring(name.lastIndexOf('.') + 1));
    }

    private Group hosted(GroupId id) {
        Group group = groups.get(id);
        if (group != null) return group;
        if (directory.get().hasEnded(id)) throw KeyspaceErrors.deleted();
        // This node may not have learned of a newly created group yet, so send a retryable error.
        throw errors(id).of(new Failure.NotLeader(Optional.empty()));
    }

    private GrpcErrors errors(GroupId group) {
        return new GrpcErrors(peers, group);
    }
}
