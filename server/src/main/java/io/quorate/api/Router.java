package io.quorate.api;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.quorate.api.MethodSpec.Target;
import io.quorate.api.MethodSpec.Trait;
import io.quorate.api.forward.CallRoute;
import io.quorate.api.forward.Forwarder;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.KnownRights;
import io.quorate.auth.SelectedKeyspace;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.peer.PeerDirectory;
import io.quorate.replica.api.Failure;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.wire.MemberHeader;
import io.quorate.wire.RedirectHeader;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Decides where a call is served. The calls of all APIs are routed here, in two steps.
 *
 * <p><b>Step 1: choose the consensus group.</b> The {@link Dispatcher} needs the group first,
 * because it checks the caller's permissions in that group. The first rule that applies wins:
 *
 * <ol>
 *   <li>The group that the client names in a header, as the Java client does.
 *   <li>The group of the keyspace that the request names ({@link #groupOf(Target)}).
 *   <li>The group of the keyspace that is selected by a header, by the port of an etcd call, or by
 *       the user's own default keyspace ({@link #groupOf(GroupId, GroupId, Metadata)}).
 *   <li>Group 1, which stores the cluster's default keyspace.
 * </ol>
 *
 * <p>{@link RoutingHeaders} describes the exceptions to these rules, which keep existing clients
 * working.
 *
 * <p><b>Step 2: choose the node.</b> {@link #route} returns a {@link CallRoute}, and the {@link
 * Forwarder} carries it out. A call that cannot be routed fails with a gRPC error, which can tell
 * the client to try another node. {@link MethodSpecs} says which methods need the leader: writes,
 * and the few reads of state that only the leader has, such as a lease's remaining time.
 *
 * <p><b>etcd calls</b> are translated into calls of Quorate's own API, which are then routed in the
 * two steps above. A transaction that etcd would serve without a leader, such as a transaction with
 * only serializable reads, is routed as a read. Every node has a replica of the default keyspace,
 * and so translates the calls for that keyspace itself. For any other keyspace, {@link #routeEtcd}
 * decides whether to translate the call here or to forward it untranslated to a node that {@link
 * #route} picks.
 *
 * <p><b>Quorum keyspaces</b> have no leader, so every node accepts their calls. The quorum protocol
 * then passes each write to a replica ({@code core.dynamo.WriteForwarder}).
 *
 * <p>Runs on the event loop.
 */
public final class Router {

    /** Where a call of etcd's API is translated into calls of Quorate's API. */
    public enum EtcdRoute {
        /** On this node, which has a replica of the call's keyspace. */
        LOCAL,
        /** On this node, although it has no replica of the keyspace. */
        LOCAL_WITHOUT_REPLICA,
        /** On another node, which has a replica. The whole call is forwarded there. */
        REPLICA,
        /**
         * On this node, but later: the node has not opened its replica of the keyspace's group yet.
         */
        LOCAL_LATER
    }

    /**
     * A group that has a replica on this node. {@code methods} holds the group's gRPC methods, by
     * full method name.
     */
    private record HostedGroup(
            GroupCalls calls, Map<String, ServerMethodDefinition<?, ?>> methods) {

        boolean takesCalls() {
            return calls.serves().getAsBoolean();
        }
    }

    private final NodeId self;
    private final Supplier<Directory> directory;
    private final Supplier<Members> members;
    private final KnownRights known;
    private final PeerDirectory peers;
    private final ReplicaLocator replicas;
    private final CallSplitter splitter;
    private final Map<String, ServerMethodDefinition<?, ?>> nodeMethods;
    private final Map<GroupId, HostedGroup> groups = new HashMap<>();
    private boolean isStopping;

    /**
     * @param directory supplies this node's latest copy of the keyspace directory, which says which
     *     group stores each keyspace, and on which nodes
     * @param members the cluster's members
     * @param nodeServices the services that belong to no group, such as the health check
     */
    public Router(
            Supplier<Directory> directory,
            Supplier<Members> members,
            KnownRights known,
            PeerDirectory peers,
            ReplicaLocator replicas,
            CallSplitter splitter,
            List<ServerServiceDefinition> nodeServices) {
        this.self = replicas.self();
        this.directory = directory;
        this.members = members;
        this.known = known;
        this.peers = peers;
        this.replicas = replicas;
        this.splitter = splitter;
        this.nodeMethods = byName(nodeServices);
    }

    /**
     * Decides which node serves a call to a consensus group. The first rule that applies wins:
     *
     * <ol>
     *   <li>The {@link CallSplitter} takes over these calls:
     *       <ul>
     *         <li>A call with keys outside the partition that {@code group} stores is split into
     *             one part per partition (possibly a single part).
     *         <li>A request to delete a keyspace goes to the metadata group (group 1) if the
     *             keyspace is partitioned or has lost its data.
     *         <li>A transaction across partitions goes to the lowest-numbered group involved.
     *       </ul>
     *   <li>If the group has lost its data, the call fails.
     *   <li>A call that another member has forwarded is served here, or refused. It is not
     *       forwarded again.
     *   <li>If a header names another member, the call goes to that member.
     *   <li>If the group runs on only some nodes, and not on this node, the call goes to a node
     *       that has a replica. A call that asks about this node's own replica fails instead.
     *   <li>If only the leader can serve the call and another member leads, the call goes to the
     *       leader.
     *   <li>Otherwise this node serves the call. On a follower, the answer can still be a "not the
     *       leader" error with the leader's address.
     * </ol>
     *
     * @param first the call's first request, if that has arrived
     */
    <Q, A> CallRoute<Q, A> route(
            Port port,
            MethodSpec<Q> spec,
            MethodDescriptor<Q, A> method,
            GroupId group,
            Metadata headers,
            Optional<Q> first) {
        if (first.isPresent() && method.getType().clientSendsOneMessage()) {
            var split = splitter.split(this, group, method, first.get());
            if (split.isPresent()) return split.get();
        }
        return port == Port.PEERS
                ? routeForwarded(spec, method, group)
                : routeInGroup(spec, method, group, headers, first);
    }

    /**
     * Decides which node serves a call within one consensus group. The call is either a client's
     * whole call, or the part of a split call that belongs to one partition. Applies the rules
     * listed at {@link #route}, except those for splitting a call and for forwarded calls.
     */
    <Q, A> CallRoute<Q, A> routeInGroup(
            MethodSpec<Q> spec,
            MethodDescriptor<Q, A> method,
            GroupId group,
            Metadata headers,
            Optional<Q> first) {
        requireNotLost(spec, group);
        if (namesOtherMember(headers)) return toNamedMember(method, group, headers);
        Optional<ReplicaSet> elsewhere = placedElsewhere(spec, group);
        if (elsewhere.isPresent()) return toReplica(spec, group, elsewhere.get(), headers);
        Optional<Member> leader = otherLeader(spec, group, headers);
        if (leader.isPresent() && first.isPresent() && needsLeader(method, group, first.get()))
            return new CallRoute.Leader<>(group, leader.get());
        return local(method, group);
    }

    private <Q, A> CallRoute<Q, A> routeForwarded(
            MethodSpec<Q> spec, MethodDescriptor<Q, A> method, GroupId group) {
        requireNotLost(spec, group);
        Optional<ReplicaSet> elsewhere = placedElsewhere(spec, group);
        if (elsewhere.isEmpty()) return local(method, group);
        GrpcErrors errors = errors(group);
        if (spec.is(Trait.OF_MEMBER)) throw errors.noReplica(elsewhere.get().nodes());
        throw replicas.redirect(elsewhere.get(), false, errors).orElseGet(() -> noLeader(group));
    }

    private boolean namesOtherMember(Metadata headers) {
        String named = headers.get(MemberHeader.KEY);
        return named != null && !named.equals(self.name());
    }

    private <Q, A> CallRoute<Q, A> toNamedMember(
            MethodDescriptor<Q, A> method, GroupId group, Metadata headers) {
        String named = headers.get(MemberHeader.KEY);
        if (!NodeId.isValid(named))
            throw GrpcErrors.invalid("the header quorate-member is not the id of a member");
        if (method.getType() != MethodType.UNARY)
            throw GrpcErrors.unsupported("a stream is not forwarded to a given member; not done");
        var id = new NodeId(named);
        Member member =
                members.get().find(id).orElseThrow(() -> GrpcErrors.memberUnreachable(self, id));
        return new CallRoute.NamedMember<>(group, member);
    }

    /**
     * The nodes that hold the group's replicas, if the call must be forwarded to one of them. Empty
     * if this node can serve the call, or if the group runs on every member.
     */
    private Optional<ReplicaSet> placedElsewhere(MethodSpec<?> spec, GroupId id) {
        if (id.isFirst()) return Optional.empty();
        HostedGroup group = groups.get(id);
        // Never treat a call of etcd's API as local. Such a call reaches this method only if
        // routeEtcd has already decided to forward it to another node.
        boolean isServedHere =
                group != null
                        && !spec.is(Trait.OF_ETCD)
                        && (group.takesCalls() || spec.is(Trait.OF_MEMBER));
        return isServedHere || nodeMethods.containsKey(spec.method().getFullMethodName())
                ? Optional.empty()
                : directory.get().replicasOf(id);
    }

    /**
     * Routes a call to one of the nodes that hold the group's replicas. If the client follows
     * redirects, this may instead throw an error that redirects it to the group's leader.
     */
    private <Q, A> CallRoute<Q, A> toReplica(
            MethodSpec<Q> spec, GroupId group, ReplicaSet placed, Metadata headers) {
        GrpcErrors errors = errors(group);
        if (spec.is(Trait.OF_MEMBER)) throw errors.noReplica(placed.nodes());
        boolean isStream = spec.method().getType() == MethodType.SERVER_STREAMING;
        boolean isRead = isStream || spec.is(Trait.READ_ONLY);
        // Forward a stream of responses, such as a watch of Quorate's API, instead of redirecting
        // it: the Java client does not follow redirects for streams.
        if (RedirectHeader.isIn(headers) && !isStream) {
            var redirect = replicas.redirect(placed, isRead && !spec.is(Trait.AT_LEADER), errors);
            if (redirect.isPresent()) throw redirect.get();
        }
        if (isStopping) throw errors.of(new Failure.ShuttingDown());
        Member node =
                replicas.forwardingTarget(group, placed, isRead)
                        .orElseThrow(() -> errors.unreachable(placed.nodes()));
        boolean isRepeatable = isRead || spec.is(Trait.REPEATABLE);
        return new CallRoute.Replica<>(group, node, placed, isRead, isRepeatable);
    }

    /**
     * The leader to forward to, if the method is leader-only and another member leads. Empty for a
     * client that follows redirects: the local follower redirects that client instead.
     */
    private Optional<Member> otherLeader(MethodSpec<?> spec, GroupId id, Metadata headers) {
        if (!spec.is(Trait.AT_LEADER) || RedirectHeader.isIn(headers)) return Optional.empty();
        HostedGroup group = groups.get(id);
        return group == null ? Optional.empty() : group.calls().otherLeader().get();
    }

    /**
     * Whether to forward a call of a leader-only method to the leader. Usually true. The main
     * exception is the Pipeline RPC, which streams batches of reads and writes: if the first batch
     * has only gets, this node serves the stream itself.
     */
    private boolean needsLeader(MethodDescriptor<?, ?> method, GroupId group, Object first) {
        boolean onlyReads =
                first instanceof PipelineRequest batch
                        && batch.getOperationsList().stream().allMatch(PipelineOperation::hasGet);
        return !isStopping
                && !onlyReads
                && hosted(group).methods().containsKey(method.getFullMethodName());
    }

    /**
     * Whether the stream's first request must be read before routing, because that request decides
     * whether the stream is forwarded to the leader.
     */
    boolean needsFirstRequest(Port port, MethodSpec<?> spec, GroupId group, Metadata headers) {
        return port != Port.PEERS
                && otherLeader(spec, group, headers).isPresent()
                && !namesOtherMember(headers)
                && placedElsewhere(spec, group).isEmpty();
    }

    /**
     * Checks a request that arrives on a stream. In a partitioned keyspace, a stream serves only
     * the partition that {@code group} stores. Returns an error if the request has keys in another
     * partition, and otherwise empty.
     */
    Optional<StatusRuntimeException> whyNotInStream(GroupId group, Object request) {
        return splitter.whyNotIn(group, request);
    }

    @SuppressWarnings("unchecked") // Methods with the same name have the same types.
    private <Q, A> CallRoute<Q, A> local(MethodDescriptor<Q, A> method, GroupId group) {
        String name = method.getFullMethodName();
        ServerMethodDefinition<?, ?> served =
                nodeMethods.containsKey(name)
                        ? nodeMethods.get(name)
                        : hosted(group).methods().get(name);
        if (served != null)
            return new CallRoute.Local<>((ServerCallHandler<Q, A>) served.getServerCallHandler());
        if (directory.get().find(group).flatMap(KeyspaceLocation::ring).isEmpty())
            errors(group).requireFirstGroup();
        throw KeyspaceErrors.needsConsensus(name.substring(name.lastIndexOf('.') + 1));
    }

    private HostedGroup hosted(GroupId id) {
        HostedGroup group = groups.get(id);
        if (group != null) return group;
        if (directory.get().hasEnded(id)) throw KeyspaceErrors.deleted();
        // This node may not have learned of a newly created group yet, so send a retryable error.
        throw noLeader(id);
    }

    /**
     * Decides which node translates an etcd call into Quorate's API and runs it. The choice is this
     * node if it has a replica of the keyspace. Throws a gRPC error if the keyspace has lost its
     * data or does not support etcd's API.
     *
     * @param needsReplica whether the call can run only on a node with a replica of the keyspace.
     *     True for calls on keys, watches, leases, locks and elections, and for calls that inspect
     *     a replica. False for other calls, such as signing in
     */
    public EtcdRoute routeEtcd(SelectedKeyspace keyspace, boolean needsReplica) {
        GroupId id = keyspace.group();
        if (id.isFirst()) return EtcdRoute.LOCAL;
        if (keyspace.isQuorum())
            throw GrpcErrors.unsupported(
                    "'"
                            + keyspace.name()
                            + "' is a quorum keyspace, and etcd's API needs one order of"
                            + " revisions: use a consensus keyspace; not done");
        if (directory.get().find(id).flatMap(KeyspaceLocation::partition).isPresent())
            throw KeyspaceErrors.needsOneGroup(
                    "etcd's API", "use Quorate's own API, or a keyspace without partitions");
        requireNotLost(id);
        if (groups.containsKey(id) && groups.get(id).takesCalls()) return EtcdRoute.LOCAL;
        if (directory.get().replicasOf(id).isEmpty()) return EtcdRoute.LOCAL_LATER;
        return needsReplica ? EtcdRoute.REPLICA : EtcdRoute.LOCAL_WITHOUT_REPLICA;
    }

    /**
     * Whether a group whose replicas are on other nodes has a leader, according to the status
     * reports of those nodes.
     */
    public boolean hasLeaderElsewhere(GroupId group) {
        return directory
                .get()
                .replicasOf(group)
                .flatMap(set -> replicas.leader(group, set))
                .isPresent();
    }

    private void requireNotLost(MethodSpec<?> spec, GroupId group) {
        if (!group.isFirst() && !MethodSpecs.isOfGrpc(spec.method())) requireNotLost(group);
    }

    private void requireNotLost(GroupId group) {
        Optional<KeyspaceLocation> lost =
                directory.get().find(group).filter(KeyspaceLocation::isLost);
        if (lost.isPresent()) throw KeyspaceErrors.lost(lost.get());
    }

    /**
     * Chooses a call's consensus group before the request's body is read. Returns {@code named} if
     * the client chooses groups itself, as the Java client does, and otherwise {@code selected}.
     *
     * @param named the group named in the call's headers; by default the metadata group (group 1)
     * @param selected the group that stores the call's keyspace. That keyspace comes from a header
     *     or from the port of an etcd call, or else is the user's default keyspace
     */
    static GroupId groupOf(GroupId named, GroupId selected, Metadata headers) {
        return RoutingHeaders.isRoutedByClient(headers) ? named : selected;
    }

    /**
     * The group that stores a request's keyspace. If the request names several keyspaces, returns
     * the lowest-numbered of their groups.
     *
     * <p>The keyspace directory lists only the keyspaces outside the default group (group 1). So a
     * keyspace that is not listed is assumed to be in the default group.
     */
    GroupId groupOf(Target target) {
        return inLowestGroup(target)
                .flatMap(directory.get()::named)
                .filter(location -> location.ring().isEmpty() || target.mayBeRing())
                .map(KeyspaceLocation::group)
                .orElse(GroupId.FIRST);
    }

    /**
     * Whether the request is routed by a keyspace name that this node does not know. The keyspace
     * might exist anyway, if it was just created through another member.
     */
    boolean isUnknown(Target target) {
        return inLowestGroup(target)
                .filter(name -> directory.get().named(name).isEmpty() && !known.hasKeyspace(name))
                .isPresent();
    }

    private Optional<String> inLowestGroup(Target target) {
        List<String> names = target.keyspaces();
        if (names.isEmpty()) return Optional.empty();
        if (names.size() == 1) return Optional.of(names.getFirst());
        Function<String, GroupId> group =
                name ->
                        directory
                                .get()
                                .named(name)
                                .map(KeyspaceLocation::group)
                                .orElse(GroupId.FIRST);
        return names.stream().min(Comparator.comparing(group));
    }

    private StatusRuntimeException noLeader(GroupId group) {
        return errors(group).of(new Failure.NotLeader(Optional.empty()));
    }

    private GrpcErrors errors(GroupId group) {
        return new GrpcErrors(peers, group);
    }

    /** Begins to route calls to this node's replica of a consensus group or quorum keyspace. */
    public void add(GroupId group, GroupCalls calls) {
        groups.put(group, new HostedGroup(calls, byName(calls.services())));
    }

    void remove(GroupId group) {
        groups.remove(group).calls().onStop().run();
    }

    /** Stops forwarding new calls to leaders or replicas, and stops all groups' services. */
    void stop() {
        isStopping = true;
        groups.values().forEach(group -> group.calls().onStop().run());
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
}
