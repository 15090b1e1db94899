package io.quorate.api.forward;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.quorate.call.GrpcErrors;
import io.quorate.core.engine.Member;
import io.quorate.replica.api.Failure;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Forwards calls to the leader of one group. So clients can use the cluster through any member,
 * even if they cannot reach the leader. Runs on the event loop.
 */
public final class LeaderForwarder {

    private final ForwardingChannels channels;
    private final Supplier<Optional<Member>> otherLeader;
    private final GrpcErrors failures;
    private final ForwardedStreams streams = new ForwardedStreams();

    /** {@code otherLeader} gives the group's leader, if it is known and is not this node. */
    public LeaderForwarder(
            ForwardingChannels channels,
            Supplier<Optional<Member>> otherLeader,
            GrpcErrors failures) {
        this.channels = channels;
        this.otherLeader = otherLeader;
        this.failures = failures;
    }

    public boolean hasOtherLeader() {
        return otherLeader.get().isPresent();
    }

    /** Begins to forward a call with this first request; empty if this node is to serve it. */
    public <Q, A> Optional<ServerCall.Listener<Q>> forward(ServerCall<Q, A> call, Q first) {
        if (streams.isStopping() || onlyReads(first)) return Optional.empty();
        Optional<ForwardingChannels.Target> leader = otherLeader.get().flatMap(channels::to);
        if (leader.isEmpty()) return Optional.empty();
        Supplier<StatusRuntimeException> unreachable =
                () -> failures.of(new Failure.NotLeader(Optional.of(leader.get().leader())));
        var forwarded =
                new ForwardedCall<>(
                        channels, call, new Metadata(), leader.get(), failures, unreachable);
        streams.track(forwarded);
        return Optional.of(forwarded);
    }

    /** Whether a pipeline's first batch has only gets. Such a stream is not forwarded. */
    private static boolean onlyReads(Object first) {
        return first instanceof PipelineRequest batch
                && batch.getOperationsList().stream().allMatch(PipelineOperation::hasGet);
    }

    /**
     * Stops forwarding new calls, and ends each forwarded stream once the leader has answered its
     * pending requests. Otherwise the shutdown would cut the stream with writes in flight.
     */
    public void stop() {
        streams.stop();
    }
}
