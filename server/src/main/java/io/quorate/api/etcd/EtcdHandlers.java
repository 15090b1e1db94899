package io.quorate.api.etcd;

import com.google.protobuf.Message;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.api.Dispatcher;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.access.Accounts;
import io.quorate.etcd.AuthGrpc;
import io.quorate.etcd.ClusterGrpc;
import io.quorate.etcd.ElectionGrpc;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.LockGrpc;
import io.quorate.etcd.MaintenanceGrpc;
import io.quorate.etcd.WatchGrpc;
import io.quorate.transport.Responses;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;

/** Maps each method of etcd's v3 API to the class that serves it. Runs on the event loop. */
final class EtcdHandlers {

    /** The alternative to suggest for each etcd method that is not supported. */
    private static final Map<String, String> INSTEAD =
            Map.of(
                    "MemberAdd",
                    "kvctl member add",
                    "MemberUpdate",
                    "kvctl member update",
                    "Downgrade",
                    "a restart with the older kvd");

    /** Starts serving an etcd call, after the call's keyspace has been determined. */
    interface Handler<Q, A> {
        ServerCall.Listener<Q> start(EtcdCall call, ServerCall<Q, A> client, Metadata headers);
    }

    private final Map<String, Handler<?, ?>> handlers = new HashMap<>();
    private final EtcdLocks locks = new EtcdLocks();

    /**
     * @param diskBytes the size that this member reports as the database quota if the keyspace has
     *     no quota of its own
     */
    EtcdHandlers(EventLoop loop, Dispatcher dispatcher, ResponseBudget responses, long diskBytes) {
        addKeys(new EtcdKv(dispatcher), new PartialRevisions(loop, responses.bytesMax() / 6));
        addLeasesAndLocks();
        addCluster(diskBytes);
        addUsers();
    }

    /** The handler of a method. If Quorate does not serve the method, the handler refuses calls. */
    @SuppressWarnings("unchecked") // Methods with the same name have the same types.
    <Q, A> Handler<Q, A> of(MethodDescriptor<Q, A> method) {
        Handler<Q, A> refusal = (_, client, _) -> Responses.refuse(client, unserved(method));
        return (Handler<Q, A>) handlers.getOrDefault(method.getFullMethodName(), refusal);
    }

    /**
     * Fails all calls that wait for a lock, because this member is stopping. See {@link
     * EtcdLocks#stop}.
     */
    CompletableFuture<Void> endLockWaits() {
        return locks.stop();
    }

    private static StatusRuntimeException unserved(MethodDescriptor<?, ?> method) {
        return EtcdErrors.unimplemented("use " + INSTEAD.get(method.getBareMethodName()));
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
        ofData(LockGrpc.getLockMethod(), locks::lock);
        ofData(LockGrpc.getUnlockMethod(), EtcdLocks::unlock);
        ofData(ElectionGrpc.getCampaignMethod(), locks::campaign);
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

    /**
     * Registers a unary method that reads or writes keys. If this member has just started, each
     * call first waits for the member to catch up: see {@link ReplicaWaits#isAdmitted}.
     */
    private <Q, A extends Message> void ofData(
            MethodDescriptor<Q, A> method, BiFunction<EtcdCall, Q, CompletableFuture<A>> serve) {
        unary(
                method,
                (call, request) ->
                        call.waits().isAdmitted().thenCompose(_ -> serve.apply(call, request)));
    }

    /**
     * Registers a unary read method that needs no leader. If this member has just started, each
     * call first waits for the member to catch up. If no leader is found, these calls stop waiting
     * sooner than other calls do: see {@link ReplicaWaits#isAdmittedLocally}.
     */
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
     * Registers a method that changes users or roles. etcd allows such changes while authentication
     * is off, but Quorate does not. So if authentication is off, the call first turns it on in
     * "open" mode, which gives anonymous callers the root role.
     *
     * @param canSucceed whether the change can succeed. If not, the call does not turn
     *     authentication on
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
                                call, client, call.node().forwards() ? forward : serve));
    }

    private <Q, A> void addStream(
            MethodDescriptor<Q, A> method,
            BiFunction<EtcdCall, Metadata, ServerCallHandler<Q, A>> handler) {
        add(
                method,
                (call, client, headers) -> {
                    var stream = new ResumableStream<>(client, call.node(), call.client());
                    return call.node().forwards()
                            ? EtcdForwarder.forward(call, stream)
                            : ending(call, handler.apply(call, headers).startCall(stream, headers));
                });
    }

    private <Q, A> void add(MethodDescriptor<Q, A> method, Handler<Q, A> handler) {
        handlers.put(method.getFullMethodName(), handler);
    }

    /**
     * Wraps a stream's listener, so that {@link EtcdCall#end} runs when the gRPC stream completes
     * or is cancelled.
     */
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
}
