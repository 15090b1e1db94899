package io.quorate.api.forward;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.peer.PeerDirectory;
import io.quorate.replica.api.Failure;
import io.quorate.wire.KeyspaceHeader;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Sends each call along its {@link CallRoute}: to a service on this node, or to another member's
 * peer address. Because members forward calls, a client needs to reach only one member. Runs on the
 * event loop.
 */
public final class Forwarder {

    /**
     * The header with which an etcd client asks that its call fail, rather than wait, while there
     * is no leader.
     */
    public static final Metadata.Key<String> NEEDS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * A trailer that marks an etcd API error as a real response from the member that served a
     * forwarded call. The forwarding node recognizes Quorate's own errors by their error details,
     * but etcd errors have no details. Without this trailer, the forwarding node would mistake an
     * etcd error for a broken connection.
     */
    public static final Metadata.Key<String> ANSWERED =
            Metadata.Key.of("quorate-answered", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * The client's headers that are passed along when this node forwards a call because it has no
     * replica of the call's group.
     */
    private static final Set<Metadata.Key<?>> FOR_REPLICAS =
            Set.of(KeyspaceHeader.KEY, NEEDS_LEADER);

    /** How often {@code checkRoutes} looks for forwarded calls whose target node is down. */
    private static final long ROUTE_CHECK_MILLIS = 250;

    private final ForwardingChannels channels;
    private final PeerDirectory peers;
    private final NodeId self;
    private final Predicate<CallRoute.Replica<?, ?>> isStale;

    /** The open forwarded streams, kept so that a shutdown can end them gracefully. */
    private final Map<ForwardedCall<?, ?>, CallRoute<?, ?>> streams = new LinkedHashMap<>();

    /**
     * The open calls that this node forwarded because it has no replica of their group. Holds only
     * calls that are safe to retry, such as reads, watches and waits for a lock.
     */
    private final Map<ForwardedCall<?, ?>, CallRoute.Replica<?, ?>> repeatable =
            new LinkedHashMap<>();

    private boolean isCheckingRoutes;
    private boolean isStopping;

    /**
     * Creates the forwarder.
     *
     * @param isStale tests whether a route is out of date: its target node seems to be down, and
     *     another node now leads the route's group
     */
    public Forwarder(
            ForwardingChannels channels,
            PeerDirectory peers,
            NodeId self,
            Predicate<CallRoute.Replica<?, ?>> isStale) {
        this.channels = channels;
        this.peers = peers;
        this.self = self;
        this.isStale = isStale;
    }

    /** Starts a call on its route. Throws a gRPC error if the other member cannot be dialled. */
    public <Q, A> ServerCall.Listener<Q> start(
            CallRoute<Q, A> route, ServerCall<Q, A> call, Metadata headers) {
        return switch (route) {
            case CallRoute.Local<Q, A> local -> local.service().startCall(call, headers);
            case CallRoute.Split<Q, A> split -> split.merger().startCall(call, headers);
            case CallRoute.Leader<Q, A> leader -> track(toLeader(leader, call), route);
            case CallRoute.Replica<Q, A> replica -> track(toReplica(replica, call, headers), route);
            case CallRoute.NamedMember<Q, A> member -> toNamedMember(member, call);
        };
    }

    private <Q, A> ForwardedCall<Q, A> toLeader(
            CallRoute.Leader<Q, A> route, ServerCall<Q, A> call) {
        var errors = new GrpcErrors(peers, route.group());
        Supplier<StatusRuntimeException> unreachable =
                () -> errors.of(new Failure.NotLeader(Optional.of(route.leader().id())));
        return forward(call, new Metadata(), route.leader(), errors, unreachable);
    }

    private <Q, A> ForwardedCall<Q, A> toReplica(
            CallRoute.Replica<Q, A> route, ServerCall<Q, A> call, Metadata headers) {
        var errors = new GrpcErrors(peers, route.group());
        Supplier<StatusRuntimeException> unreachable =
                () ->
                        isStopping
                                ? errors.of(new Failure.ShuttingDown())
                                : errors.unreachable(route.replicas().nodes());
        var passed = new Metadata();
        passed.merge(headers, FOR_REPLICAS);
        ForwardedCall<Q, A> forwarded = forward(call, passed, route.node(), errors, unreachable);
        forwarded.hideRedirects();
        if (route.isRead()) forwarded.markAsRead();
        return forwarded;
    }

    private <Q, A> ForwardedCall<Q, A> toNamedMember(
            CallRoute.NamedMember<Q, A> route, ServerCall<Q, A> call) {
        Member member = route.member();
        var errors = new GrpcErrors(peers, route.group());
        return forward(
                call,
                new Metadata(),
                member,
                errors,
                () -> GrpcErrors.memberUnreachable(self, member.id()));
    }

    private <Q, A> ForwardedCall<Q, A> forward(
            ServerCall<Q, A> call,
            Metadata passed,
            Member to,
            GrpcErrors errors,
            Supplier<StatusRuntimeException> unreachable) {
        ForwardingChannels.Target target = channels.to(to).orElseThrow(unreachable);
        return new ForwardedCall<>(channels, call, passed, target, errors, unreachable);
    }

    private <Q, A> ForwardedCall<Q, A> track(ForwardedCall<Q, A> call, CallRoute<Q, A> route) {
        if (!call.isUnary()) streams.put(call, route);
        if (route instanceof CallRoute.Replica<Q, A> replica && replica.isRepeatable()) {
            repeatable.put(call, replica);
            scheduleRouteCheck();
        } else if (call.isUnary()) {
            return call;
        }
        call.onEnd(() -> {
            streams.remove(call);
            repeatable.remove(call);
        });
        return call;
    }

    private void scheduleRouteCheck() {
        if (isCheckingRoutes || repeatable.isEmpty()) return;
        isCheckingRoutes = true;
        var _ =
                channels.loop.schedule(
                        this::checkRoutes, ROUTE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Abandons calls that were forwarded to a node that has since frozen or vanished, so that the
     * calls can be retried at the group's new leader. Otherwise they would hang for 20 seconds,
     * until the connection's pings time out.
     *
     * <p>Only calls that are safe to retry are abandoned. Any other call keeps waiting, because the
     * node might still answer.
     */
    private void checkRoutes() {
        isCheckingRoutes = false;
        List<ForwardedCall<?, ?>> stale = new ArrayList<>();
        repeatable.forEach((call, route) -> {
            if (isStale.test(route)) stale.add(call);
        });
        for (ForwardedCall<?, ?> call : stale) {
            repeatable.remove(call);
            call.abandon();
        }
        scheduleRouteCheck();
    }

    /**
     * Ends the streams that this node forwards to a group's leader. Called when this node no longer
     * has a replica of that group.
     */
    public void endStreamsToLeaderOf(GroupId group) {
        endStreams(route ->
                route instanceof CallRoute.Leader<?, ?> leader && leader.group().equals(group));
    }

    /** Ends all forwarded streams, because the node stops. */
    public void stop() {
        isStopping = true;
        endStreams(_ -> true);
    }

    /** Ends each stream once its pending requests are answered, so that no write is cut off. */
    private void endStreams(Predicate<CallRoute<?, ?>> isEnding) {
        new LinkedHashMap<>(streams)
                .forEach((stream, route) -> {
                    if (isEnding.test(route)) stream.endEarly(new Failure.ShuttingDown());
                });
    }
}
