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

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Forwards calls for a placed group that this node does not serve, to a node that does. That is the
 * group's leader if one is known, so the call needs no second hop. Runs on the event loop.
 */
public final class ReplicaForwarder {

    private final ForwardingChannels channels;
    private final NodeReports reports;
    private final Function<NodeId, Optional<Member>> connected;
    private final Set<ForwardedCall<?, ?>> streams = new LinkedHashSet<>();
    private boolean isStopping;

    /** {@code connected} finds another member, if this node is connected to it. */
    public ReplicaForwarder(
            ForwardingChannels channels,
            NodeReports reports,
            Function<NodeId, Optional<Member>> connected) {
        this.channels = channels;
        this.reports = reports;
        this.connected = connected;
    }

    /** The error that sends a client to the group's leader, or tells it that there is none. */
    public StatusRuntimeException redirect(ReplicaSet replicas, GrpcErrors ofGroup) {
        return ofGroup.of(new Failure.NotLeader(leader(ofGroup.group(), replicas)));
    }

    public boolean knowsLeader(GroupId group, ReplicaSet replicas) {
        return leader(group, replicas).isPresent();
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
        if (isStopping) throw ofGroup.of(new Failure.ShuttingDown());
        Supplier<StatusRuntimeException> unreachable =
                () ->
                        isStopping
                                ? ofGroup.of(new Failure.ShuttingDown())
                                : ofGroup.unreachable(replicas.nodes());
        ForwardingChannels.Target target =
                reports.nodesByPreference(ofGroup.group(), replicas).stream()
                        .flatMap(node -> connected.apply(node).stream())
                        .findFirst()
                        .flatMap(channels::to)
                        .orElseThrow(unreachable);
        var forwarded = new ForwardedCall<>(channels, call, target, ofGroup, unreachable);
        forwarded.hideRedirects();
        if (isRead) forwarded.markAsRead();
        if (!forwarded.isUnary()) {
            streams.add(forwarded);
            forwarded.onEnd(() -> streams.remove(forwarded));
        }
        return forwarded;
    }

    /** Stops forwarding, and ends each stream once its pending requests are answered. */
    public void stop() {
        isStopping = true;
        List.copyOf(streams).forEach(stream -> stream.endEarly(new Failure.ShuttingDown()));
    }
}
