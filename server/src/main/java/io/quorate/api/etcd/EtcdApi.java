package io.quorate.api.etcd;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoop;
import io.quorate.api.Dispatcher;
import io.quorate.api.Router.EtcdRoute;
import io.quorate.api.etcd.EtcdHandlers.Handler;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.RightsSync;
import io.quorate.auth.SelectedKeyspace;
import io.quorate.call.CallListener;
import io.quorate.call.CallListener.Shape;
import io.quorate.call.EtcdError;
import io.quorate.call.memory.CallMeter;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.engine.GroupId;
import io.quorate.peer.LocalNodeInfo;
import io.quorate.transport.Responses;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.Member;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Accepts the calls of etcd's v3 API. It finds a call's keyspace, refuses the call if this node may
 * not serve it, and otherwise starts the method's handler from {@link EtcdHandlers}. Runs on the
 * event loop.
 */
public final class EtcdApi {

    /**
     * The cluster membership, and this node's status in it, as the etcd API needs them.
     *
     * @param members lists the members with their client addresses. A keyspace can have its own
     *     etcd port; if the argument names a keyspace, the addresses use that port
     * @param isFenced whether this node's site (data center) has stopped serving, because a standby
     *     site has taken over as the primary, or could be about to
     * @param isExcluded whether this node was removed from the cluster, or has lost its disk
     * @param silenceNanos the time since this node last heard from any other member
     */
    public record Membership(
            Function<Optional<String>, List<Member>> members,
            BooleanSupplier isFenced,
            BooleanSupplier isExcluded,
            LongSupplier silenceNanos) {}

    private final EventLoop loop;
    private final KeyspacePorts ports;
    private final TenantThrottle throttle;
    private final RenewalStreams renewals;
    private final BiFunction<EtcdGroup.Replica, Membership, EtcdNode> newNode;
    private final EtcdHandlers handlers;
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
                            EtcdRoute.LOCAL,
                            responses,
                            self.clusterId(),
                            EtcdNode.memberId(self.node().name()),
                            version);
                };
        handlers = new EtcdHandlers(loop, dispatcher, responses, diskBytes);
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
     * Fails the etcd calls that wait for locks, because this node is about to stop. The future
     * completes when those calls have been removed from the locks' wait queues. The node's other
     * services must keep running until then. Thread-safe.
     */
    public CompletableFuture<Void> endLockWaits() {
        return CompletableFuture.supplyAsync(handlers::endLockWaits, loop)
                .thenCompose(left -> left);
    }

    /**
     * An interceptor for gRPC's health service. If the caller uses a keyspace other than the
     * default one, the interceptor reports the health of the group that stores that keyspace.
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

    private <Q, A> void bind(
            ServerServiceDefinition.Builder service, Port port, MethodDescriptor<Q, A> method) {
        Handler<Q, A> handler = handlers.of(method);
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
     * Handles a failed lookup of the caller's keyspace for Authenticate, AuthStatus and MemberList.
     * These methods touch no keys, so they can use the default keyspace instead. Authenticate and
     * AuthStatus do so after any error. MemberList does so after any error except {@code
     * KEYSPACE_NOT_FOUND}, which is passed on to the client.
     */
    private static EtcdNode withoutKeyspace(
            EtcdNode ofDefault, MethodDescriptor<?, ?> method, Throwable why) {
        if (EtcdMethods.inspectsMember(method)
                && EtcdErrors.has(why, ErrorReason.KEYSPACE_NOT_FOUND))
            throw EtcdErrors.status(why);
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
                ? node.keyspace().isDefault() || !EtcdMethods.isForwardable(method)
                : !node.keyspace().isDefault() && !EtcdMethods.isForTenants(method))
            return Optional.of(EtcdError.DENIED.exception());
        // If this node has no replica of the keyspace, it must forward the call. But it refuses a
        // call that another member has already forwarded, so that no call is forwarded twice.
        if (!node.isLocal())
            return Optional.of(EtcdAvailability.turnedAway()).filter(_ -> isOfMember);
        if (node.availability().turnsAway() && !EtcdMethods.inspectsMember(method))
            return Optional.of(EtcdAvailability.turnedAway());
        EtcdGroup group = node.group();
        // Refuse sign-ins if the group that stores the users has had no leader for longer than an
        // election takes. This member's copy of the users could be outdated, so other members might
        // reject an auth token that it issues now. etcd's Go client signs in before each new
        // stream, and the refusal makes it sign in at another member.
        //
        // But allow sign-ins if any user has a personal default keyspace (a "home"). That keyspace
        // might be in another group that still works, and the user must sign in to reach it.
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
}
