package io.quorate.api.forward;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Zones;
import io.quorate.replica.api.Failure;
import io.quorate.replica.placement.NodeReports;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Forwards calls for a placed group that this node does not serve, to a node that does. That is the
 * group's leader if one is known, so the call needs no second hop. A read stays in this node's
 * site. Runs on the event loop.
 */
public final class ReplicaForwarder {

    /** The header by which a client of etcd asks for an error while there is no leader. */
    public static final Metadata.Key<String> NEEDS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * The trailer that marks an error of etcd's API as the replica's answer. They have no details.
     */
    public static final Metadata.Key<String> ANSWERED =
            Metadata.Key.of("quorate-answered", Metadata.ASCII_STRING_MARSHALLER);

    private final ForwardingChannels channels;
    private final NodeReports reports;
    private final Function<NodeId, Optional<Member>> connected;
    private final Predicate<NodeId> isFar;
    private final NodeId self;
    private final Supplier<Zones> zones;
    private final ForwardedStreams streams = new ForwardedStreams();

    /**
     * @param connected finds another member, if this node is connected to it
     * @param isFar whether a node is in another site
     */
    public ReplicaForwarder(
            ForwardingChannels channels,
            NodeReports reports,
            Function<NodeId, Optional<Member>> connected,
            Predicate<NodeId> isFar,
            NodeId self,
            Supplier<Zones> zones) {
        this.isFar = isFar;
        this.self = self;
        this.zones = zones;
        this.channels = channels;
        this.reports = reports;
        this.connected = connected;
    }

    /**
     * The error that sends a client to the group's leader; empty if the call is better forwarded.
     * Without a leader in this site, a replica may still serve a read.
     */
    public Optional<StatusRuntimeException> redirect(
            ReplicaSet replicas, boolean isRead, GrpcErrors ofGroup) {
        return leader(ofGroup.group(), replicas)
                .filter(node -> !isRead || !isFar.test(node))
                .map(
                        leader ->
                                ofGroup.redirect(
                                        leader, nearest(ofGroup.group(), replicas).orElse(leader)));
    }

    /**
     * A replica in this node's site, and then in its zone. Among equals, nodes choose differently.
     */
    private Optional<NodeId> nearest(GroupId group, ReplicaSet replicas) {
        List<NodeId> nodes = new ArrayList<>(NodeId.nodesOf(replicas.replicas()));
        nodes.removeIf(node -> !reports.isUp(node) || connected.apply(node).isEmpty());
        Collections.rotate(nodes, self.name().hashCode() + group.value());
        Zones known = zones.get();
        return nodes.stream()
                .min(
                        Comparator.comparing(isFar::test)
                                .thenComparing(node -> !known.of(node).equals(known.of(self))));
    }

    public Optional<NodeId> leader(GroupId group, ReplicaSet replicas) {
        return reports.leader(group, replicas)
                .map(NodeReports.Leader::node)
                .filter(node -> connected.apply(node).isPresent());
    }

    /**
     * Begins to forward a call. Throws a gRPC error if that cannot be done.
     *
     * @param passed the client's headers that the replica needs
     * @param isRead whether the call changes nothing
     */
    public <Q, A> ServerCall.Listener<Q> forward(
            ServerCall<Q, A> call,
            Metadata passed,
            boolean isRead,
            ReplicaSet replicas,
            GrpcErrors ofGroup) {
        if (streams.isStopping()) throw ofGroup.of(new Failure.ShuttingDown());
        Supplier<StatusRuntimeException> unreachable =
                () ->
                        streams.isStopping()
                                ? ofGroup.of(new Failure.ShuttingDown())
                                : ofGroup.unreachable(replicas.nodes());
        ForwardingChannels.Target target =
                reports.nodesByPreference(ofGroup.group(), replicas).stream()
                        .sorted(Comparator.comparing(node -> isRead && isFar.test(node)))
                        .flatMap(node -> connected.apply(node).stream())
                        .findFirst()
                        .flatMap(channels::to)
                        .orElseThrow(unreachable);
        var forwarded = new ForwardedCall<>(channels, call, passed, target, ofGroup, unreachable);
        forwarded.hideRedirects();
        if (isRead) forwarded.markAsRead();
        streams.track(forwarded);
        return forwarded;
    }

    /** Stops forwarding, and ends each stream once its pending requests are answered. */
    public void stop() {
        streams.stop();
    }
}
