package io.quorate.client.internal.net;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Metadata;
import io.quorate.client.internal.loop.ClientLoop;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.MultiplexRequest;
import io.quorate.v1.MultiplexResponse;
import io.quorate.v1.MultiplexerGrpc;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;

import java.util.List;
import java.util.Optional;

/**
 * Opens the pipelines of one connection. At first each has its own gRPC stream. Once they go to a
 * second group, it probes whether the other end serves shared streams. If so, pipelines share a
 * {@link MultiplexedStream}, and the batches of many groups travel in one message. Owned by the
 * event loop.
 */
final class Multiplexer {

    /** The time between probes of a member or proxy that serves no shared streams. */
    private static final long PROBE_NANOS = 10_000_000_000L;

    private static final int NO_GROUP = 0;

    final ClientLoop loop;
    private final Channel channel;
    private final boolean mayShare;
    private Optional<MultiplexedStream> current = Optional.empty();
    private Optional<ClientCall<?, ?>> probe = Optional.empty();
    private long nextProbeNanos = System.nanoTime();
    private int firstGroup = NO_GROUP;
    private boolean hasManyGroups;
    private boolean isServed;

    /** Shares no stream if the user has interceptors: they expect each pipeline to be a call. */
    Multiplexer(Channel channel, ClientLoop loop, List<ClientInterceptor> interceptors) {
        this.channel = channel;
        this.loop = loop;
        this.mayShare = interceptors.isEmpty();
    }

    ClientCall<PipelineRequest, PipelineResponse> newPipeline(int group) {
        if (firstGroup == NO_GROUP) firstGroup = group;
        hasManyGroups |= group != firstGroup;
        return isServed
                ? new MultiplexedPipeline(this, group)
                : channel.newCall(KvGrpc.getPipelineMethod(), CallOptions.DEFAULT);
    }

    /** Whether a new pipeline would share a stream. If that is worth finding out, sends a probe. */
    boolean shares(long nowNanos) {
        if (mayShare && hasManyGroups && !isServed && nowNanos - nextProbeNanos >= 0) {
            nextProbeNanos = nowNanos + PROBE_NANOS;
            Context.ROOT.run(this::probe);
        }
        return isServed;
    }

    private void probe() {
        probe.ifPresent(Link::cancel);
        ClientCall<MultiplexRequest, MultiplexResponse> call = newCall();
        probe = Optional.of(call);
        var listener =
                new ClientCall.Listener<MultiplexResponse>() {
                    @Override
                    public void onMessage(MultiplexResponse first) {
                        isServed = true;
                    }
                };
        call.start(listener, new Metadata());
        call.request(Integer.MAX_VALUE);
        call.halfClose();
    }

    ClientCall<MultiplexRequest, MultiplexResponse> newCall() {
        return channel.newCall(MultiplexerGrpc.getMultiplexMethod(), CallOptions.DEFAULT);
    }

    /** The shared stream for a pipeline with these headers. Opens one if need be. */
    MultiplexedStream streamFor(Metadata headers) {
        if (current.isEmpty() || !current.get().accepts(headers))
            current = Optional.of(MultiplexedStream.open(this, headers));
        return current.get();
    }

    /** Gives new pipelines a new shared stream, which takes the channel's newest connection. */
    void renew() {
        current = Optional.empty();
    }

    /** Notes that the other end no longer serves shared streams, as after a downgrade. */
    void refused() {
        isServed = false;
        nextProbeNanos = System.nanoTime() + PROBE_NANOS;
    }
}
