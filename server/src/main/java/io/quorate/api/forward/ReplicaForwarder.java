package io.quorate.api.forward;

import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.replica.api.Failure;
import io.quorate.replica.placement.NodeReports;

import java.util.Comparator;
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

    private final ForwardingChannels channels;
    private final NodeReports reports;
    private final Function<NodeId, Optional<Member>> connected;
    private final Predicate<NodeId> isFar;
    private final ForwardedStreams streams = new ForwardedStreams();

    /**
     * @param connected finds another member, if this node is connected to it
     * @param isFar whether a node is in another site
     */
    public ReplicaForwarder(
            ForwardingChannels channels,
            NodeReports reports,
            Function<NodeId, Optional<Member>> connected,
            Predicate<NodeId> isFar) {
        this.isFar = isFar;
        this.channels = channels;
        this.reports = reports;
        this.connected = connected;
    }

    /** The error that sends a client to the group's leader, or tells it that there is none. */
    public StatusRuntimeException redirect(ReplicaSet replicas, GrpcErrors ofGroup) {
        return ofGroup.of(new Failure.NotLeader(leader(ofGroup.group(), replicas)));
    }

    /**
     * Whether a client should be sent to the leader. Without one, a replica may still serve a read.
     */
    public boolean redirects(GroupId group, ReplicaSet replicas, boolean isRead) {
        return leader(group, replicas).filter(node -> !isRead || !isFar.test(node)).isPresent();
    }

    private Optional<NodeId> leader(GroupId group, ReplicaSet replicas) {
        return reports.leader(group, replicas)
                .map(NodeReports.Leader::node)
                .filter(node -> connected.apply(node).isPresent());
    }

    /**
     * Begins to forward a call. Throws a gRPC error if that cannot be done.
     *
     * @param isRead whether the call changes nothing
     */
    public <Q, A> ServerCall.Listener<Q> forward(
            ServerCall<Q, A> call, boolean isRead, ReplicaSet replicas, GrpcErrors ofGroup) {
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
        var forwarded = new ForwardedCall<>(channels, call, target, ofGroup, unreachable);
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
