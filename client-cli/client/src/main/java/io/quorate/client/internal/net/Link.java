package io.quorate.client.internal.net;

import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Codec;
import io.grpc.ConnectivityState;
import io.grpc.DecompressorRegistry;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.quorate.client.core.Endpoint;
import io.quorate.client.core.Routing;
import io.quorate.client.core.Sent;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.wire.Address;
import io.quorate.wire.IpLiteral;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The connection to one endpoint. It tracks whether a request may have been sent, which decides if
 * a failure's outcome is "not done" or "unknown". It reconnects on demand, and does not wait for
 * gRPC's own backoff of a second or more. Owned by the event loop.
 */
public final class Link {

    /** The limit on a response, well above the largest: a 1 MiB page plus a 1.5 MiB value. */
    private static final int MESSAGE_BYTES_MAX = 8 * 1024 * 1024;

    /** The HTTP/2 flow-control window. It is fixed, so that gRPC sends no probes to size it. */
    static final int WINDOW_BYTES = 4 * 1024 * 1024;

    /** The flow-control window for watches: how much a member may send ahead of the consumer. */
    static final int WATCH_BYTES = 256 * 1024;

    /** The least time between two attempts to connect to an endpoint that refuses. */
    private static final long RECONNECT_INTERVAL_NANOS = 10_000_000L;

    /** The least time between connection attempts with TLS, where each costs a handshake. */
    private static final long HANDSHAKE_INTERVAL_NANOS = 100_000_000L;

    /** The least time between two DNS lookups of a name. */
    static final long RESOLVE_INTERVAL_NANOS = 250_000_000L;

    /**
     * The connect timeout. Netty's default is 30 s. Waiting that long on a dead IP address would
     * delay the next DNS lookup, which may find the member's new address.
     */
    private static final int CONNECT_MILLIS_MAX = 2_000;

    /** The silence after which a connection with calls is pinged, and the timeout of that ping. */
    private static final long KEEP_ALIVE_SECONDS = 10;

    /** Advertises no compression, which saves a header. Members never compress responses anyway. */
    private static final DecompressorRegistry UNCOMPRESSED =
            DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false);

    /**
     * The most watches that the client puts on one connection. A server allows 10,000. The client's
     * limit is lower, so that a broken connection interrupts fewer watches.
     */
    public static final int WATCHES_MAX = 1_000;

    private final ManagedChannel channel;
    private final Multiplexer multiplexer;
    private final Endpoint endpoint;
    private final EndpointName name;
    private final Optional<PlainTextGuard> guard;
    private final boolean hasName;
    private final long reconnectIntervalNanos;
    private Optional<Reconnector> reconnector = Optional.empty();
    private long lastResetNanos;
    private long lastResolveNanos;
    private int watches;

    /** {@code windowBytes} is the flow-control window: the most unread bytes on a stream. */
    Link(Links links, Endpoint endpoint, EndpointName name, int windowBytes, long nowNanos) {
        ClientSettings settings = links.settings;
        Address address = EndpointAddress.parse(endpoint.address());
        this.endpoint = endpoint;
        this.name = name;
        var plainText = new PlainTextGuard(settings.login().isPresent(), links.loop::executeLater);
        this.guard =
                settings.isExposed(endpoint.address()) ? Optional.of(plainText) : Optional.empty();
        this.hasName = !address.isLiteral();
        this.lastResolveNanos = nowNanos - RESOLVE_INTERVAL_NANOS;
        this.reconnectIntervalNanos =
                settings.tls().isPresent() ? HANDSHAKE_INTERVAL_NANOS : RECONNECT_INTERVAL_NANOS;
        NettyChannelBuilder builder =
                builder(address, settings.tls().orElseGet(InsecureChannelCredentials::create));
        Optional.ofNullable(links.names.get(endpoint.address()))
                .ifPresent(builder::overrideAuthority);
        builder.intercept(links.interceptors);
        guard.ifPresent(builder::intercept); // added last, so gRPC calls it first

        this.channel =
                builder.directExecutor()
                        .disableRetry()
                        .decompressorRegistry(UNCOMPRESSED)
                        .eventLoopGroup(links.loop.eventLoop)
                        .channelFactory(settings.sockets(), InetSocketAddress.class)
                        .withOption(ChannelOption.ALLOCATOR, BufferAllocator.BUFFERS)
                        .withOption(ChannelOption.TCP_NODELAY, true)
                        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                        .flowControlWindow(windowBytes)
                        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                        .idleTimeout(Routing.UNUSED_NANOS_MAX, TimeUnit.NANOSECONDS)
                        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                        .keepAliveTimeout(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                        .build();
        this.lastResetNanos = nowNanos - reconnectIntervalNanos;
        this.multiplexer = new Multiplexer(channel, links.loop, links.interceptors);
    }

    /** Makes the channel resolve a host name off the event loop. An IP address needs no lookup. */
    private NettyChannelBuilder builder(Address address, ChannelCredentials credentials) {
        if (address.isLiteral()) {
            InetAddress host = IpLiteral.parse(address.host());
            return NettyChannelBuilder.forAddress(
                    new InetSocketAddress(host, address.port()), credentials);
        }
        if (address.isSix()) return NettyChannelBuilder.forTarget(address.target(), credentials);
        return NettyChannelBuilder.forTarget(GrpcNameResolver.target(address), credentials)
                .setNameResolverArg(GrpcNameResolver.NAMES, name);
    }

    public ManagedChannel channel() {
        return channel;
    }

    /** A new call of {@code Kv.Pipeline} to a group, which may share a stream with others. */
    public ClientCall<PipelineRequest, PipelineResponse> newPipeline(int group) {
        return multiplexer.newPipeline(group);
    }

    /** Whether a pipeline has a stream of its own, although a new one would share a stream. */
    public boolean couldShare(ClientCall<?, ?> pipeline, long nowNanos) {
        return !(pipeline instanceof MultiplexedPipeline) && multiplexer.shares(nowNanos);
    }

    /** Whether a new stream on this connection may reach another member than an earlier one. */
    public boolean mayBeBalanced(Routing group) {
        return group.mayBeBalanced(endpoint);
    }

    /**
     * Whether there is a connection, so that a request leaves at once. If the last one has failed,
     * this begins a new attempt to connect.
     */
    public boolean isReady(long nowNanos) {
        ConnectivityState state = channel.getState(false);
        if (state == ConnectivityState.READY) return true;
        reconnector.ifPresent(Reconnector::connecting);
        if (state == ConnectivityState.TRANSIENT_FAILURE
                && nowNanos - lastResetNanos >= reconnectIntervalNanos) {
            lastResetNanos = nowNanos;
            channel.resetConnectBackoff();
        }
        return false;
    }

    /**
     * Whether a request would be sent at once: the link is connected, and the request is not
     * blocked for carrying a secret in plaintext.
     */
    public boolean sendsAtOnce(MethodDescriptor<?, ?> method, long nowNanos) {
        return !(guard.isPresent() && guard.get().stops(method)) && isReady(nowNanos);
    }

    /** Begins to connect before any call. An unused link disconnects after a few seconds. */
    public void connect() {
        var unused = channel.getState(true);
    }

    /** Sets the reconnector, which redials so that a load balancer may pick a healthier member. */
    void reconnectBy(Reconnector its) {
        reconnector = Optional.of(its);
    }

    /**
     * Reports a failed attempt to the link's {@code Reconnector}, if it has one. Record the failure
     * in {@code group} before calling this, because the reconnector reads that routing state.
     */
    public void failed(Routing group, long beganNanos, long nowNanos) {
        boolean hasReconnected =
                reconnector.isPresent() && reconnector.get().failed(group, beganNanos, nowNanos);
        if (hasReconnected || group.isSilent(endpoint)) multiplexer.renew();
    }

    public boolean hasCapacityForWatch() {
        return watches < WATCHES_MAX;
    }

    public void watchBegan() {
        watches++;
    }

    public void watchEnded() {
        watches--;
    }

    boolean hasName() {
        return hasName;
    }

    /**
     * Resolves the host name of an unresponsive endpoint again. If the IP address has changed, gRPC
     * switches to the new address, even if it is still connected to the old one.
     */
    public void resolveAgain(long nowNanos) {
        if (!hasName || nowNanos - lastResolveNanos < RESOLVE_INTERVAL_NANOS) return;
        lastResolveNanos = nowNanos;
        name.bypassCache();
        channel.resetConnectBackoff();
    }

    /** Cancels a call, and resolves the host name again in case it hung on a stale address. */
    public void abandon(ClientCall<?, ?> call) {
        resolveAgain(System.nanoTime());
        cancel(call);
    }

    /**
     * Cancels a call, and requests all its buffered responses. If the connection is already gone,
     * gRPC ignores the cancellation, and ends the call only after it has delivered those responses.
     * So the listener may still receive some.
     */
    public static void cancel(ClientCall<?, ?> call) {
        call.cancel("given up by the caller", null);
        call.request(Integer.MAX_VALUE);
    }

    /**
     * Tracks whether one attempt's request may have been sent. gRPC holds a request back until it
     * has a connection, and only then creates the stream. Until then, no byte has been sent.
     */
    public static final class SendTracker extends ClientStreamTracer.Factory {

        private volatile boolean streamCreated;

        public Sent sent() {
            return streamCreated ? Sent.MAYBE : Sent.NEVER;
        }

        public CallOptions tracking() {
            return CallOptions.DEFAULT.withStreamTracerFactory(this);
        }

        @Override
        public ClientStreamTracer newClientStreamTracer(
                ClientStreamTracer.StreamInfo stream, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(io.grpc.Attributes transport, Metadata sent) {
                    streamCreated = true;
                }
            };
        }
    }
}
