package io.quorate.transport;

import io.grpc.netty.NettyServerBuilder;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The keepalive settings, by which a server and its clients find out whether the other end of a
 * silent connection is still there. Otherwise the connections of vanished machines would keep their
 * file descriptors, watches and responses.
 *
 * @param idleTime if a client or a member has been silent for this long, the server pings it
 * @param timeout how long the server then waits for a response before it closes the connection
 * @param pingIntervalMin how often a client may ping, even without an open call
 */
public record KeepAlive(Duration idleTime, Duration timeout, Duration pingIntervalMin) {

    public static final KeepAlive DEFAULT =
            new KeepAlive(Duration.ofSeconds(30), Duration.ofSeconds(20), Duration.ofSeconds(5));

    /**
     * The settings for the client port. gRPC sends the pings, but {@link IdleClientCloser} closes
     * dead connections. gRPC's own ping timeout is set very long. A short one would close a healthy
     * connection whenever an overloaded member is slow to read a ping's response.
     */
    public static final KeepAlive FOR_CLIENTS =
            new KeepAlive(DEFAULT.idleTime, Duration.ofDays(1), DEFAULT.pingIntervalMin);

    /**
     * A connection to the peer port is closed after this long without a stream. The port allows
     * only a limited number of connections, and members need them. A real member opens its stream
     * at once and keeps it open.
     */
    public static final long PEER_IDLE_SECONDS_MAX = 10;

    public NettyServerBuilder applyTo(NettyServerBuilder server) {
        return server.keepAliveTime(idleTime.toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveTime(pingIntervalMin.toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(true);
    }
}
