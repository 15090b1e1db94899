package io.quorate.adapter.grpc;

import io.grpc.netty.NettyServerBuilder;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How a server and its clients find out whether the other end of a silent connection is still
 * there. Otherwise the connections of vanished machines would keep their file descriptors, watches
 * and answers.
 *
 * @param silence if a client or a member has been silent for this long, the server asks
 * @param answer how long the server then waits for an answer before it closes the connection
 * @param between how often a client may ask, even without an open call
 */
record KeepAlive(Duration silence, Duration answer, Duration between) {

    /** How long the other end's kernel may take none of the bytes that wait for it. */
    private static final Duration UNACKNOWLEDGED_MAX = Duration.ofSeconds(50);

    static final KeepAlive USUAL =
            new KeepAlive(Duration.ofSeconds(30), Duration.ofSeconds(20), Duration.ofSeconds(5));

    /**
     * An overloaded member reads its clients in turn, so an answer can lie unread for a long time.
     * The client's kernel still has to acknowledge the question soon, so a vanished machine keeps
     * its connection for only 80 seconds.
     */
    static final KeepAlive OF_CLIENTS =
            new KeepAlive(USUAL.silence, Duration.ofMinutes(5), USUAL.between);

    NettyServerBuilder on(NettyServerBuilder server) {
        Sockets.noticeSilence(server, UNACKNOWLEDGED_MAX);
        return server.keepAliveTime(silence.toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(answer.toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveTime(between.toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(true);
    }
}
