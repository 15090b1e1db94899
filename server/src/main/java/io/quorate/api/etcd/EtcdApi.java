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
import io.quorate.api.group.ViewReads;
import io.quorate.auth.RightsSync;
import io.quorate.call.EtcdError;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.access.Accounts;
import io.quorate.core.engine.EngineView;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.etcd.AuthGrpc;
import io.quorate.etcd.ClusterGrpc;
import io.quorate.etcd.ElectionGrpc;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.LockGrpc;
import io.quorate.etcd.MaintenanceGrpc;
import io.quorate.etcd.WatchGrpc;
import io.quorate.peer.LocalNodeInfo;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.transport.Responses;
import io.quorate.v1.Member;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Maps each method of etcd's v3 API to the class that serves it. Runs on the event loop. */
public final class EtcdApi {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdApi.class);

    /** RPCs that inspect a member. The member serves these even while it refuses all other RPCs. */
    private static final Set<String> OF_OPERATORS = Set.of("Status", "Alarm", "MemberList");

    private static final Set<String> READ_ONLY =
            Set.of(
                    "Range",
                    "Status",
                    "Leader",
                    "LeaseTimeToLive",
                    "LeaseLeases",
                    "MemberList",
                    "UserGet",
                    "UserList",
                    "RoleGet",
                    "RoleList");

    private static final List<ServiceDescriptor> SERVICES =
            List.of(
                    KVGrpc.getServiceDescriptor(),
                    WatchGrpc.getServiceDescriptor(),
                    LeaseGrpc.getServiceDescriptor(),
                    ClusterGrpc.getServiceDescriptor(),
                    MaintenanceGrpc.getServiceDescriptor(),
                    AuthGrpc.getServiceDescriptor(),
                    LockGrpc.getServiceDescriptor(),
                    ElectionGrpc.getServiceDescriptor());

    /** The alternative to suggest for each etcd method that is not supported. */
    private static final Map<String, String> INSTEAD =
            Map.of(
                    "MemberAdd",
                    "kvctl member add",
                    "MemberUpdate",
                    "kvctl member update",
                    "Snapshot",
                    "kvctl snapshot save",
                    "Downgrade",
                    "a restart with the older kvd");

    /**
     * The parts of group 1 that etcd's API reads directly.
     *
     * @param isFenced whether the node's site has stopped serving, because another site was or may
     *     be promoted
     * @param isExcluded whether the node was removed from the cluster, or has lost its disk
     */
    public record FirstGroup(
            KeyValueMachine state,
            EngineView engine,
            ReplicaMailbox mailbox,
            ViewReads reads,
            Supplier<List<Member>> members,
            BooleanSupplier isFenced,
            BooleanSupplier isExcluded) {
        boolean mayGetLeader() {
            return !isFenced.getAsBoolean() && !isExcluded.getAsBoolean();
        }

        boolean hasLeader() {
            return engine.leader().isPresent() && !isFenced.getAsBoolean();
        }
    }

    private final Function<FirstGroup, EtcdNode> newNode;
    private final Map<String, ServerCallHandler<?, ?>> handlers = new HashMap<>();
    private volatile Optional<EtcdNode> node = Optional.empty();

    /** {@code version} is the version of etcd that members report. */
    public EtcdApi(
            EventLoop loop,
            LocalNodeInfo self,
            Dispatcher dispatcher,
            RightsSync sync,
            ResponseBudget responses,
            String version) {
        newNode =
                first ->
                        new EtcdNode(
                                loop,
                                dispatcher,
                                first,
                                sync,
                                new EtcdAvailability(loop, first, sync),
                                responses,
                                self.clusterId(),
                                EtcdNode.memberId(self.node().name()),
                                version);
        addKeys(new EtcdKv(dispatcher), new PartialRevisions(loop, responses.bytesMax() / 6));
        addLeasesAndLocks();
        addCluster();
        addUsers();
    }

    private void addKeys(EtcdKv kv, PartialRevisions partial) {
        addUnary(KVGrpc.getRangeMethod(), kv::range);
        ofData(KVGrpc.getPutMethod(), kv::put);
        ofData(KVGrpc.getDeleteRangeMethod(), kv::delete);
        ofData(KVGrpc.getTxnMethod(), kv::txn);
        ofData(KVGrpc.getCompactMethod(), kv::compact);

        addStream(
                WatchGrpc.getWatchMethod(),
                (call, headers) ->
                        ServerCalls.asyncBidiStreamingCall(
                                responses ->
                                        new EtcdWatchStream(
                                                call, stream(responses), headers, partial)));
    }

    private void addLeasesAndLocks() {
        ofData(LeaseGrpc.getLeaseGrantMethod(), EtcdLeases::grant);
        ofData(LeaseGrpc.getLeaseRevokeMethod(), EtcdLeases::revoke);
        ofData(LeaseGrpc.getLeaseTimeToLiveMethod(), EtcdLeases::timeToLive);
        ofData(LeaseGrpc.getLeaseLeasesMethod(), (call, _) -> EtcdLeases.list(call));
        addStream(
                LeaseGrpc.getLeaseKeepAliveMethod(),
                (call, _) ->
                        ServerCalls.asyncBidiStreamingCall(
                                responses -> new KeepAliveStream(call, stream(responses))));
        ofData(LockGrpc.getLockMethod(), EtcdLocks::lock);
        ofData(LockGrpc.getUnlockMethod(), EtcdLocks::unlock);
        ofData(ElectionGrpc.getCampaignMethod(), EtcdLocks::campaign);
        ofData(ElectionGrpc.getProclaimMethod(), EtcdLocks::proclaim);
        ofData(ElectionGrpc.getLeaderMethod(), EtcdLocks::leader);
        ofData(ElectionGrpc.getResignMethod(), EtcdLocks::resign);
        addStream(
                ElectionGrpc.getObserveMethod(),
                (call, _) ->
                        ServerCalls.asyncServerStreamingCall(
                                (request, responses) ->
                                        EtcdLocks.observe(call, request, stream(responses))));
    }

    private void addCluster() {
        unary(ClusterGrpc.getMemberListMethod(), (call, _) -> EtcdCluster.members(call));
        unary(ClusterGrpc.getMemberRemoveMethod(), EtcdCluster::remove);
        unary(ClusterGrpc.getMemberPromoteMethod(), EtcdCluster::promote);
        unary(MaintenanceGrpc.getStatusMethod(), (call, _) -> EtcdCluster.ofMember(call));
        unary(MaintenanceGrpc.getAlarmMethod(), EtcdCluster::alarm);
        unary(MaintenanceGrpc.getDefragmentMethod(), (call, _) -> EtcdCluster.defragment(call));
        unary(MaintenanceGrpc.getMoveLeaderMethod(), EtcdCluster::moveLeader);
        ofData(MaintenanceGrpc.getHashMethod(), (call, _) -> EtcdCluster.hash(call, 0));
        ofData(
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
                (all, its) -> all.named(its.getName()).isPresent(),
                EtcdAuth::deleteUser);
        ofAccounts(
                AuthGrpc.getUserChangePasswordMethod(),
                (all, its) -> all.named(its.getName()).isPresent(),
                EtcdAuth::setPassword);
        ofAccounts(
                AuthGrpc.getUserGrantRoleMethod(),
                (all, its) -> all.named(its.getUser()).isPresent(),
                EtcdAuth::grantRole);
        ofAccounts(
                AuthGrpc.getUserRevokeRoleMethod(),
                (all, its) -> all.named(its.getName()).isPresent(),
                (call, its) -> EtcdAuth.revokeRole(call, its.getName(), its.getRole()));
        ofAccounts(AuthGrpc.getRoleAddMethod(), (_, _) -> true, EtcdAuth::addRole);
        unary(AuthGrpc.getRoleGetMethod(), EtcdAuth::getRole);
        unary(AuthGrpc.getRoleListMethod(), (call, _) -> EtcdAuth.listRoles(call));
        ofAccounts(
                AuthGrpc.getRoleDeleteMethod(),
                (all, its) -> all.roles().containsKey(its.getRole()),
                EtcdAuth::deleteRole);
        ofAccounts(
                AuthGrpc.getRoleGrantPermissionMethod(),
                (all, its) -> all.roles().containsKey(its.getName()),
                EtcdAuth::grant);
        ofAccounts(
                AuthGrpc.getRoleRevokePermissionMethod(),
                (all, its) -> all.roles().containsKey(its.getRole()),
                EtcdAuth::revoke);
    }

    public static boolean isReadOnly(MethodDescriptor<?, ?> method) {
        return READ_ONLY.contains(method.getBareMethodName());
    }

    /** A call's credential, in the form of an authorization header value. */
    public static Optional<String> authorization(Metadata headers) {
        return EtcdCall.authorization(headers);
    }

    /** Whether this member refuses etcd clients because it is still catching up. Thread-safe. */
    public boolean isCatchingUp() {
        return node.filter(its -> its.availability().wasBehind()).isPresent();
    }

    private boolean isExcluded() {
        return node.filter(its -> its.first().isExcluded().getAsBoolean()).isPresent();
    }

    /** Starts serving etcd calls. Call it once the local replica of the metadata group is open. */
    public void serve(FirstGroup first) {
        node = Optional.of(newNode.apply(first));
        node.get().loop().execute(node.get().availability()::check);
    }

    /**
     * Whether a call with the require-leader header waits for an election instead of failing at
     * once. Streams and sign-ins wait, because etcd's Go client abandons a stream for good if the
     * stream, or the sign-in before it, fails with "no leader".
     */
    private static boolean waitsForElection(MethodDescriptor<?, ?> method, FirstGroup first) {
        return first.mayGetLeader()
                && (!method.getType().serverSendsOneMessage()
                        || "Authenticate".equals(method.getBareMethodName()));
    }

    /** The interceptors in {@code before} see each call in the order of that list. */
    public List<ServerServiceDefinition> services(List<ServerInterceptor> before) {
        List<ServerServiceDefinition> services = new ArrayList<>();
        for (ServiceDescriptor descriptor : SERVICES) {
            var service = ServerServiceDefinition.builder(descriptor);
            for (MethodDescriptor<?, ?> method : descriptor.getMethods()) bind(service, method);
            services.add(
                    ServerInterceptors.intercept(
                            ServerInterceptors.interceptForward(service.build(), before),
                            new EtcdErrors(this::isExcluded)));
        }
        return services;
    }

    @SuppressWarnings("unchecked") // Methods with the same name have the same types.
    private <Q, A> void bind(
            ServerServiceDefinition.Builder service, MethodDescriptor<Q, A> method) {
        String instead = INSTEAD.get(method.getBareMethodName());
        ServerCallHandler<Q, A> refusal =
                (call, _) -> Responses.refuse(call, unimplemented("use " + instead));
        service.addMethod(
                method,
                (ServerCallHandler<Q, A>)
                        handlers.getOrDefault(method.getFullMethodName(), refusal));
    }

    static StatusRuntimeException unimplemented(String advice) {
        return Status.UNIMPLEMENTED
                .withDescription("Quorate does not serve this call of etcd: " + advice)
                .asRuntimeException();
    }

    /**
     * Registers a unary method that reads or writes keys. Each call first waits until this member
     * may serve it: see {@link EtcdCall#isAdmitted}.
     */
    private <Q, A extends Message> void ofData(
            MethodDescriptor<Q, A> method, BiFunction<EtcdCall, Q, CompletableFuture<A>> serve) {
        unary(
                method,
                (call, request) -> call.isAdmitted().thenCompose(_ -> serve.apply(call, request)));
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

    /** {@code serve} may throw a gRPC error, which fails the call. */
    private <Q, A extends Message> void unary(
            MethodDescriptor<Q, A> method, BiFunction<EtcdCall, Q, CompletableFuture<A>> serve) {
        addUnary(method, (unary, request) -> unary.respondWith(serve.apply(unary.call, request)));
    }

    private <Q, A extends Message> void addUnary(
            MethodDescriptor<Q, A> method, BiConsumer<EtcdUnaryCall<Q, A>, Q> serve) {
        add(
                method,
                (client, headers) -> new EtcdUnaryCall<>(newCall(client, headers), client, serve));
    }

    private <Q, A> void addStream(
            MethodDescriptor<Q, A> method,
            BiFunction<EtcdCall, Metadata, ServerCallHandler<Q, A>> handler) {
        add(
                method,
                (client, headers) -> {
                    EtcdCall call = newCall(client, headers);
                    return ending(call, handler.apply(call, headers).startCall(client, headers));
                });
    }

    private <Q, A> void add(MethodDescriptor<Q, A> method, ServerCallHandler<Q, A> handler) {
        ServerCallHandler<Q, A> checked = (client, headers) -> start(client, headers, handler);
        handlers.put(method.getFullMethodName(), checked);
    }

    private <Q, A> ServerCall.Listener<Q> start(
            ServerCall<Q, A> client, Metadata headers, ServerCallHandler<Q, A> handler) {
        MethodDescriptor<Q, A> method = client.getMethodDescriptor();
        if (node.isEmpty()
                || (node.get().availability().turnsAway()
                        && !OF_OPERATORS.contains(method.getBareMethodName())))
            return Responses.refuse(client, EtcdAvailability.turnedAway());
        FirstGroup first = node.get().first();
        if (!first.hasLeader() && EtcdCall.needsLeader(headers) && !waitsForElection(method, first))
            return Responses.refuse(client, EtcdError.NO_LEADER.exception());
        return handler.startCall(client, headers);
    }

    private EtcdCall newCall(ServerCall<?, ?> client, Metadata headers) {
        return new EtcdCall(
                node.orElseThrow(),
                client.getAttributes(),
                authorization(headers),
                Context.current());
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
