package io.quorate.api.etcd;

import com.google.protobuf.Message;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.api.Dispatcher;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.RightsSync;
import io.quorate.auth.SelectedKeyspace;
import io.quorate.call.CallListener;
import io.quorate.call.CallListener.Shape;
import io.quorate.call.EtcdError;
import io.quorate.call.memory.CallMeter;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.access.Accounts;
import io.quorate.core.engine.GroupId;
import io.quorate.etcd.AuthGrpc;
import io.quorate.etcd.ClusterGrpc;
import io.quorate.etcd.ElectionGrpc;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.LockGrpc;
import io.quorate.etcd.MaintenanceGrpc;
import io.quorate.etcd.WatchGrpc;
import io.quorate.peer.LocalNodeInfo;
import io.quorate.transport.Responses;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.Member;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Maps each method of etcd's v3 API to the class that serves it. Runs on the event loop. */
public final class EtcdApi {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdApi.class);

    /** The alternative to suggest for each etcd method that is not supported. */
    private static final Map<String, String> INSTEAD =
            Map.of(
                    "MemberAdd",
                    "kvctl member add",
                    "MemberUpdate",
                    "kvctl member update",
                    "Downgrade",
                    "a restart with the older kvd");

    /**
     * The cluster membership, and this node's status in it, as the etcd API needs them.
     *
     * @param members lists the members with their client addresses. Given a keyspace name, it
     *     returns the addresses of that keyspace's dedicated ports instead
     * @param isFenced whether the node's site has stopped serving, because another site was or may
     *     be promoted
     * @param isExcluded whether the node was removed from the cluster, or has lost its disk
     * @param silenceNanos for how long the node has heard from no other member
     */
    public record Membership(
            Function<Optional<String>, List<Member>> members,
            BooleanSupplier isFenced,
            BooleanSupplier isExcluded,
            LongSupplier silenceNanos) {}

    /** Starts a call whose keyspace is known. */
    private interface Handler<Q, A> {
        ServerCall.Listener<Q> start(EtcdCall call, ServerCall<Q, A> client, Metadata headers);
    }

    private final EventLoop loop;
    private final KeyspacePorts ports;
    private final TenantThrottle throttle;
    private final RenewalStreams renewals;
    private final BiFunction<EtcdGroup.Replica, Membership, EtcdNode> newNode;
    private final Map<String, Handler<?, ?>> handlers = new HashMap<>();
    private volatile Optional<EtcdKeyspaces> keyspaces = Optional.empty();

    /**
     * @param version the etcd version that members report to clients
     * @param diskBytes the size that this member reports as the database quota if the keyspace has
     *     no quota of its own
     */
    public EtcdApi(
            EventLoop loop,
            LocalNodeInfo self,
            Dispatcher dispatcher,
            KeyspacePorts ports,
            ResponseBudget responses,
            String version,
            long diskBytes) {
        this.loop = loop;
        this.ports = ports;
        this.throttle = new TenantThrottle(loop, System::nanoTime);
        this.renewals = new RenewalStreams(loop, System::nanoTime);
        newNode =
                (replica, membership) -> {
                    var first =
                            new EtcdGroup(replica, dispatcher.access().sync(), membership, loop);
                    return new EtcdNode(
                            loop,
                            dispatcher,
                            membership,
                            first,
                            first,
                            SelectedKeyspace.DEFAULT,
                            responses,
                            self.clusterId(),
                            EtcdNode.memberId(self.node().name()),
                            version);
                };
        addKeys(new EtcdKv(dispatcher), new PartialRevisions(loop, responses.bytesMax() / 6));
        addLeasesAndLocks();
        addCluster(diskBytes);
        addUsers();
    }

    private void addKeys(EtcdKv kv, PartialRevisions partial) {
        addUnary(KVGrpc.getRangeMethod(), kv::range);
        ofData(KVGrpc.getPutMethod(), kv::put);
        ofData(KVGrpc.getDeleteRangeMethod(), kv::delete);
        unary(KVGrpc.getTxnMethod(), kv::txn);
        ofData(KVGrpc.getCompactMethod(), kv::compact);

        addStream(
                WatchGrpc.getWatchMethod(),
                (call, headers) ->
                        ServerCalls.asyncBidiStreamingCall(responses ->
                                new EtcdWatchStream(call, stream(responses), headers, partial)));
    }

    private void addLeasesAndLocks() {
        ofData(LeaseGrpc.getLeaseGrantMethod(), EtcdLeases::grant);
        ofData(LeaseGrpc.getLeaseRevokeMethod(), EtcdLeases::revoke);
        ofData(LeaseGrpc.getLeaseTimeToLiveMethod(), EtcdLeases::timeToLive);
        ofLocalData(LeaseGrpc.getLeaseLeasesMethod(), (call, _) -> EtcdLeases.list(call));
        addStream(
                LeaseGrpc.getLeaseKeepAliveMethod(),
                (call, _) ->
                        ServerCalls.asyncBidiStreamingCall(
                                responses -> new KeepAliveStream(call, stream(responses))));
        ofLockQueue(LockGrpc.getLockMethod(), EtcdLocks::lock);
        ofData(LockGrpc.getUnlockMethod(), EtcdLocks::unlock);
        ofLockQueue(ElectionGrpc.getCampaignMethod(), EtcdLocks::campaign);
        ofData(ElectionGrpc.getProclaimMethod(), EtcdLocks::proclaim);
        ofData(ElectionGrpc.getLeaderMethod(), EtcdLocks::leader);
        ofData(ElectionGrpc.getResignMethod(), EtcdLocks::resign);
        addStream(
                ElectionGrpc.getObserveMethod(),
                (call, _) ->
                        ServerCalls.asyncServerStreamingCall((request, responses) ->
                                EtcdLocks.observe(call, request, stream(responses))));
    }

    private void addCluster(long diskBytes) {
        unary(ClusterGrpc.getMemberListMethod(), (call, _) -> EtcdCluster.members(call));
        unary(ClusterGrpc.getMemberRemoveMethod(), EtcdCluster::remove);
        unary(ClusterGrpc.getMemberPromoteMethod(), EtcdCluster::promote);
        unary(
                MaintenanceGrpc.getStatusMethod(),
                (call, _) -> EtcdCluster.ofMember(call, diskBytes));
        unary(MaintenanceGrpc.getAlarmMethod(), EtcdCluster::alarm);
        unary(MaintenanceGrpc.getDefragmentMethod(), (call, _) -> EtcdCluster.defragment(call));
        unary(MaintenanceGrpc.getMoveLeaderMethod(), EtcdCluster::moveLeader);
        addStream(
                MaintenanceGrpc.getSnapshotMethod(),
                (call, _) ->
                        ServerCalls.asyncServerStreamingCall(
                                (_, responses) -> EtcdSnapshot.send(call, stream(responses))));
        ofLocalData(MaintenanceGrpc.getHashMethod(), (call, _) -> EtcdCluster.hash(call, 0));
        ofLocalData(
                MaintenanceGrpc.getHashKVMethod(),
                (call, request) -> EtcdCluster.hash(call, request.getRevision()));
    }

    private void addUsers() {
        unary(AuthGrpc.getAuthenticateMethod(), AuthSwitch::authenticate);
        unary(AuthGrpc.getAuthStatusMethod(), (call, _) -> AuthSwitch.status(call));
        unary(AuthGrpc.getAuthEnableMethod(), (call, _) -> AuthSwitch.enable(call));
        unary(AuthGrpc.getAuthDisableMethod(), (call, _) -> AuthSwitch.disable(call));
        ofAccounts(AuthGrpc.getUserAddMethod(), (_, _) -> true, EtcdAuth::addUser);
        unary(AuthGrpc.getUserGetMethod(), EtcdAuth::getUser);
        unary(AuthGrpc.getUserListMethod(), (call, _) -> EtcdAuth.listUsers(call));
        ofAccounts(
                AuthGrpc.getUserDeleteMethod(),
                (all, request) -> EtcdAuth.hasUser(all, request.getName()),
                EtcdAuth::deleteUser);
        ofAccounts(
                AuthGrpc.getUserChangePasswordMethod(),
                (all, request) -> EtcdAuth.hasUser(all, request.getName()),
                EtcdAuth::setPassword);
        ofAccounts(
                AuthGrpc.getUserGrantRoleMethod(),
                (all, request) -> EtcdAuth.hasUser(all, request.getUser()),
                EtcdAuth::grantRole);
        ofAccounts(
                AuthGrpc.getUserRevokeRoleMethod(),
                (all, request) -> EtcdAuth.hasUser(all, request.getName()),
                (call, request) -> EtcdAuth.revokeRole(call, request.getName(), request.getRole()));
        ofAccounts(AuthGrpc.getRoleAddMethod(), (_, _) -> true, EtcdAuth::addRole);
        unary(AuthGrpc.getRoleGetMethod(), EtcdAuth::getRole);
        unary(AuthGrpc.getRoleListMethod(), (call, _) -> EtcdAuth.listRoles(call));
        ofAccounts(
                AuthGrpc.getRoleDeleteMethod(),
                (all, request) -> all.roles().containsKey(request.getRole()),
                EtcdAuth::deleteRole);
        ofAccounts(
                AuthGrpc.getRoleGrantPermissionMethod(),
                (all, request) -> all.roles().containsKey(request.getName()),
                EtcdAuth::grant);
        ofAccounts(
                AuthGrpc.getRoleRevokePermissionMethod(),
                (all, request) -> all.roles().containsKey(request.getRole()),
                EtcdAuth::revoke);
    }

    /** A call's credential, in the form of an authorization header value. */
    public static Optional<String> authorization(Metadata headers) {
        return EtcdCall.authorization(headers);
    }

    /** Whether this member refuses etcd clients because it is still catching up. Thread-safe. */
    public boolean isCatchingUp() {
        return keyspaces.filter(all -> all.ofDefault().availability().wasBehind()).isPresent();
    }

    private boolean isExcluded() {
        return keyspaces.filter(all -> all.ofDefault().first().isExcluded()).isPresent();
    }

    /**
     * Starts serving etcd calls. Call it once the local replica of group 1, the consensus group
     * that stores the users and the default keyspace, is open.
     */
    public void serveFirst(EtcdGroup.Replica first, Membership membership) {
        EtcdNode node = newNode.apply(first, membership);
        keyspaces = Optional.of(new EtcdKeyspaces(node));
        loop.execute(node.availability()::begin);
    }

    /** Starts serving etcd calls for a keyspace that has a consensus group of its own. */
    public void serve(EtcdGroup.Replica replica) {
        var sync =
                new RightsSync(loop, replica.mailbox()::post, System::nanoTime, Optional.empty());
        EtcdKeyspaces all = keyspaces.orElseThrow();
        all.add(new EtcdGroup(replica, sync, all.ofDefault().membership(), loop));
    }

    public void drop(GroupId group) {
        keyspaces.ifPresent(all -> all.remove(group));
    }

    /**
     * An interceptor for gRPC's health service. It answers the health check of a tenant (a caller
     * of a non-default keyspace) with the health of the group that stores that keyspace.
     */
    public ServerInterceptor healthOfTenants() {
        return new TenantHealth(() -> keyspaces, ports);
    }

    /**
     * Builds the etcd gRPC services for one port. The interceptors in {@code before} run ahead of
     * each call's handler, in list order.
     */
    public List<ServerServiceDefinition> services(Port port, List<ServerInterceptor> before) {
        List<ServerServiceDefinition> services = new ArrayList<>();
        for (ServiceDescriptor descriptor : EtcdMethods.SERVICES) {
            var service = ServerServiceDefinition.builder(descriptor);
            for (MethodDescriptor<?, ?> method : descriptor.getMethods())
                bind(service, port, method);
            services.add(
                    ServerInterceptors.intercept(
                            ServerInterceptors.interceptForward(service.build(), before),
                            new EtcdErrors(port, this::isExcluded)));
        }
        return services;
    }

    @SuppressWarnings("unchecked") // Methods with the same name have the same types.
    private <Q, A> void bind(
            ServerServiceDefinition.Builder service, Port port, MethodDescriptor<Q, A> method) {
        Handler<Q, A> refusal = (_, client, _) -> Responses.refuse(client, unserved(method));
        var handler = (Handler<Q, A>) handlers.getOrDefault(method.getFullMethodName(), refusal);
        service.addMethod(method, (client, headers) -> accept(port, client, headers, handler));
    }

    private <Q, A> ServerCall.Listener<Q> accept(
            Port port, ServerCall<Q, A> client, Metadata headers, Handler<Q, A> handler) {
        if (keyspaces.isEmpty()) return Responses.refuse(client, EtcdAvailability.turnedAway());
        if (!EtcdMethods.renewsLeases(client.getMethodDescriptor()))
            return resolveKeyspace(port, client, headers, handler);
        var stream = renewals.open(client, keyspaces.get().ofDefault().first());
        Handler<Q, A> routed =
                (call, watchedCall, _) -> {
                    stream.routedTo(call.node());
                    return handler.start(call, watchedCall, headers);
                };
        return stream.start(watched -> resolveKeyspace(port, watched, headers, routed));
    }

    private static StatusRuntimeException unserved(MethodDescriptor<?, ?> method) {
        return unimplemented("use " + INSTEAD.get(method.getBareMethodName()));
    }

    static StatusRuntimeException unimplemented(String advice) {
        return Status.UNIMPLEMENTED
                .withDescription("Quorate does not serve this call of etcd: " + advice)
                .asRuntimeException();
    }

    /**
     * Registers a unary method that reads or writes keys. Each call first waits until this member
     * may serve it: see {@link ReplicaWaits#isAdmitted}.
     */
    private <Q, A extends Message> void ofData(
            MethodDescriptor<Q, A> method, BiFunction<EtcdCall, Q, CompletableFuture<A>> serve) {
        unary(
                method,
                (call, request) ->
                        call.waits().isAdmitted().thenCompose(_ -> serve.apply(call, request)));
    }

    /** Like {@link #ofData}, for a read that needs no leader. */
    private <Q, A extends Message> void ofLocalData(
            MethodDescriptor<Q, A> method, BiFunction<EtcdCall, Q, CompletableFuture<A>> serve) {
        unary(
                method,
                (call, request) ->
                        call.waits()
                                .isAdmittedLocally()
                                .thenCompose(_ -> serve.apply(call, request)));
    }

    /**
     * Like {@link #ofData}, for a method that waits in the queue of a lock. Even a member without a
     * replica translates such a call, and forwards only its steps. So the member that the client
     * called knows the client's queue entry, and keeps or removes it when a replica stops.
     */
    private <Q, A extends Message> void ofLockQueue(
            MethodDescriptor<Q, A> method, BiFunction<EtcdCall, Q, CompletableFuture<A>> serve) {
        BiConsumer<EtcdUnaryCall<Q, A>, Q> translate =
                (unary, request) -> {
                    EtcdCall call = unary.call;
                    CompletableFuture<Void> admitted =
                            call.node().isLocal()
                                    ? call.waits().isAdmitted()
                                    : CompletableFuture.completedFuture(null);
                    unary.respondWith(admitted.thenCompose(_ -> serve.apply(call, request)));
                };
        add(method, (call, client, _) -> new EtcdUnaryCall<>(call, client, translate));
    }

    /**
     * Registers a method that changes users or roles. Unlike etcd, Quorate has users only while
     * authentication is on. So a call of this method may first turn authentication on.
     */
    private <Q, A extends Message> void ofAccounts(
            MethodDescriptor<Q, A> method,
            BiPredicate<Accounts, Q> canSucceed,
            BiFunction<EtcdCall, Q, CompletableFuture<A>> serve) {
        unary(
                method,
                (call, request) ->
                        AuthSwitch.prepare(call, all -> canSucceed.test(all, request))
                                .thenCompose(_ -> serve.apply(call, request)));
    }

    /** Registers a unary method. {@code serve} may throw a gRPC error, which fails the call. */
    private <Q, A extends Message> void unary(
            MethodDescriptor<Q, A> method, BiFunction<EtcdCall, Q, CompletableFuture<A>> serve) {
        addUnary(method, (unary, request) -> unary.respondWith(serve.apply(unary.call, request)));
    }

    private <Q, A extends Message> void addUnary(
            MethodDescriptor<Q, A> method, BiConsumer<EtcdUnaryCall<Q, A>, Q> serve) {
        BiConsumer<EtcdUnaryCall<Q, A>, Q> forward =
                (unary, request) -> EtcdForwarder.forward(unary, method, request);
        add(
                method,
                (call, client, _) ->
                        new EtcdUnaryCall<>(
                                call, client, isForwarded(call, method) ? forward : serve));
    }

    private <Q, A> void addStream(
            MethodDescriptor<Q, A> method,
            BiFunction<EtcdCall, Metadata, ServerCallHandler<Q, A>> handler) {
        add(
                method,
                (call, client, headers) -> {
                    var stream = new ResumableStream<>(client, call.node(), call.client());
                    return isForwarded(call, method)
                            ? EtcdForwarder.forward(call, stream)
                            : ending(call, handler.apply(call, headers).startCall(stream, headers));
                });
    }

    private static boolean isForwarded(EtcdCall call, MethodDescriptor<?, ?> method) {
        return !call.node().isLocal() && EtcdMethods.isForwarded(method);
    }

    private <Q, A> void add(MethodDescriptor<Q, A> method, Handler<Q, A> handler) {
        handlers.put(method.getFullMethodName(), handler);
    }

    /** Finds a call's keyspace, and then starts the call. */
    private <Q, A> ServerCall.Listener<Q> resolveKeyspace(
            Port port, ServerCall<Q, A> client, Metadata headers, Handler<Q, A> handler) {
        EtcdNode ofDefault = keyspaces.orElseThrow().ofDefault();
        EtcdCaller caller = EtcdCaller.of(port, client, headers, ports);
        if (keyspaces.get().isOfDefault(caller) || isExcluded())
            return start(ofDefault, caller, client, headers, handler);
        MethodDescriptor<Q, A> method = client.getMethodDescriptor();
        CompletableFuture<EtcdNode> node = keyspaces.get().resolve(caller, method);
        if (EtcdMethods.needsNoKeyspace(method))
            node = node.exceptionally(why -> withoutKeyspace(ofDefault, method, why));
        return DeferredListener.after(
                node, client, etcdNode -> start(etcdNode, caller, client, headers, handler));
    }

    /**
     * Handles a sign-in, auth status or member listing call whose keyspace cannot be resolved, by
     * serving it from the default keyspace. There is one exception: a member listing fails if its
     * keyspace does not exist, for example because it was deleted.
     */
    private static EtcdNode withoutKeyspace(
            EtcdNode ofDefault, MethodDescriptor<?, ?> method, Throwable why) {
        if (EtcdMethods.inspectsMember(method)
                && EtcdErrors.has(why, ErrorReason.KEYSPACE_NOT_FOUND)) throw status(why);
        return ofDefault;
    }

    private <Q, A> ServerCall.Listener<Q> start(
            EtcdNode node,
            EtcdCaller caller,
            ServerCall<Q, A> client,
            Metadata headers,
            Handler<Q, A> handler) {
        SelectedKeyspace keyspace = node.keyspace();
        CallMeter meter = CallMeter.ofCall();
        meter.chargeTo(keyspace.group());
        boolean isOfTenant = !keyspace.isDefault() && caller.port() == Port.CLIENTS;
        CallListener calls = node.dispatcher().access().calls();
        if (isOfTenant)
            meter.countFor(keyspace.name(), calls, Shape.of(client.getMethodDescriptor()));
        Optional<StatusRuntimeException> refusal =
                whyNot(node, caller, client.getMethodDescriptor());
        if (refusal.isPresent()) return Responses.refuse(client, refusal.get());
        var call = new EtcdCall(node, caller, Context.current());
        if (!isOfTenant) return handler.start(call, client, headers);
        var throttled =
                new ThrottledCall<>(
                        client, throttle, keyspace.id(), () -> calls.delayedFor(keyspace.name()));
        return throttled.listener(handler.start(call, throttled, headers));
    }

    private static Optional<StatusRuntimeException> whyNot(
            EtcdNode node, EtcdCaller caller, MethodDescriptor<?, ?> method) {
        boolean isOfMember = caller.port() != Port.CLIENTS;
        if (isOfMember && node.first().isExcluded())
            return Optional.of(EtcdAvailability.turnedAway());
        if (isOfMember
                ? node.keyspace().isDefault() || !EtcdMethods.isForwarded(method)
                : !node.keyspace().isDefault() && !EtcdMethods.isForTenants(method))
            return Optional.of(EtcdError.DENIED.exception());
        // Without a local replica the call must be forwarded. Refuse it if it came from another
        // member, so that no call is forwarded twice.
        if (!node.isLocal())
            return Optional.of(EtcdAvailability.turnedAway()).filter(_ -> isOfMember);
        if (node.availability().turnsAway() && !EtcdMethods.inspectsMember(method))
            return Optional.of(EtcdAvailability.turnedAway());
        EtcdGroup group = node.group();
        // If this member has lost its leader, refuse a sign-in, so that the client tries another
        // member. etcd's Go client signs in before each new stream, and other members may not
        // recognize an auth token issued here. But allow the sign-in if any user has a default
        // ("home") keyspace of their own. The consensus group that stores that keyspace may still
        // work while the one that stores the users has no leader.
        if (caller.needsLeader()
                && EtcdMethods.signsIn(method)
                && group.hasLostLeader()
                && !node.dispatcher().access().hasHomes())
            return Optional.of(group.leaderlessError());
        boolean mayWait =
                group.hasLeader() || (group.mayGetLeader() && EtcdMethods.waitsForElection(method));
        return caller.needsLeader() && !mayWait
                ? Optional.of(EtcdError.NO_LEADER.exception())
                : Optional.empty();
    }

    /** Wraps a stream's listener, so that the call ends with the stream. */
    private static <Q> ServerCall.Listener<Q> ending(
            EtcdCall call, ServerCall.Listener<Q> listener) {
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onCancel() {
                call.end();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                call.end();
                super.onComplete();
            }
        };
    }

    /** Sets an empty cancel handler, so that gRPC drops a late response instead of throwing. */
    private static <A> ServerCallStreamObserver<A> stream(StreamObserver<A> responses) {
        var stream = (ServerCallStreamObserver<A>) responses;
        stream.setOnCancelHandler(() -> {});
        return stream;
    }

    /** The gRPC error for a failure. An unexpected one is logged, and becomes INTERNAL. */
    static StatusRuntimeException status(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof StatusRuntimeException status) return status;
        LOG.error("a call of etcd's API has failed", cause);
        return Status.INTERNAL
                .withDescription("the call has failed; see the member's log")
                .asRuntimeException();
    }
}
