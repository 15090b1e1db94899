package io.quorate.call.memory;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Stream;
import io.quorate.transport.ConnectionTracker;

import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Resets streams whose clients do not read their responses, but only while the response budget is
 * used up. If only a group's share is, it looks only at that group's connections. Otherwise clients
 * may take their time. Runs on the event loop.
 *
 * <p>A reset does not free the responses that are already queued for the socket. So while the whole
 * budget is used up, this class also closes connections whose sockets accept no bytes.
 */
public final class SlowClientEvictor {

    /** How often to check whether clients are still reading their responses. */
    public static final long CHECK_MILLIS = 1_000;

    /** How long a client may read nothing while the response budget is used up. */
    private static final long UNREAD_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** A stream's flow-control window, and since when it has not changed. */
    private record WindowSample(int window, long sinceNanos) {}

    /** The buffer that a socket is sending, how much of it has gone, and since when. */
    private record SocketSample(int bufferIdentity, long sentBytes, long sinceNanos) {}

    private final ConnectionTracker connections;
    private final ResponseBudget budget;
    private Map<Http2Stream, WindowSample> waiting = new HashMap<>();
    private Map<Channel, SocketSample> sending = Map.of();

    public SlowClientEvictor(ConnectionTracker connections, ResponseBudget budget) {
        this.connections = connections;
        this.budget = budget;
    }

    /** Checks for clients that do not read. Called periodically. */
    public void check(long nowNanos) {
        boolean isFull = !budget.hasCapacity();
        sending = isFull ? closeStalledSockets(nowNanos) : Map.of();
        resetStalledStreams(isFull, nowNanos);
    }

    /** Returns a sample of each remaining connection that has bytes to send. */
    private Map<Channel, SocketSample> closeStalledSockets(long nowNanos) {
        Map<Channel, SocketSample> samples = new HashMap<>();
        for (Channel connection : connections.open()) {
            ChannelOutboundBuffer queue = connection.unsafe().outboundBuffer();
            if (queue == null || queue.isEmpty()) continue;
            int buffer = System.identityHashCode(queue.current());
            SocketSample before = sending.get(connection);
            boolean isStalled =
                    before != null
                            && before.bufferIdentity() == buffer
                            && before.sentBytes() == queue.currentProgress();
            SocketSample seen =
                    isStalled
                            ? before
                            : new SocketSample(buffer, queue.currentProgress(), nowNanos);
            if (nowNanos - seen.sinceNanos() >= UNREAD_NANOS_MAX)
                ConnectionTracker.drop(connection);
            else samples.put(connection, seen);
        }
        return samples;
    }

    private void resetStalledStreams(boolean isFull, long nowNanos) {
        Set<SocketAddress> inTheWay =
                budget.unreadCalls().stream()
                        .filter(call -> call.responses().isShort())
                        .flatMap(call -> call.remote().stream())
                        .collect(Collectors.toSet());
        if (!isFull && inTheWay.isEmpty()) {
            waiting = new HashMap<>();
            return;
        }
        Map<Http2Stream, WindowSample> now = new HashMap<>();
        for (OpenStream open : OpenStream.allOf(connections)) {
            if (!open.hasPendingResponses()) continue;
            if (!isFull && !inTheWay.contains(open.context().channel().remoteAddress())) continue;
            trackWindowUpdates(open.http());
            WindowSample before = waiting.get(open.stream());
            boolean isStalled = before != null && before.window() == open.window();
            WindowSample seen = isStalled ? before : new WindowSample(open.window(), nowNanos);
            if (nowNanos - seen.sinceNanos() >= UNREAD_NANOS_MAX) open.reset();
            else now.put(open.stream(), seen);
        }
        waiting = now;
    }

    private void trackWindowUpdates(Http2ConnectionHandler http) {
        if (http.decoder().frameListener() instanceof WindowUpdateListener) return;
        http.decoder().frameListener(new WindowUpdateListener(http));
    }

    /**
     * Listens for WINDOW_UPDATE frames, which show that a client is reading. Sampling the window's
     * size is not enough: waiting responses use up new credit at once, so the window stays at 0.
     */
    private final class WindowUpdateListener extends Http2FrameListenerDecorator {

        private final Http2Connection connection;

        WindowUpdateListener(Http2ConnectionHandler http) {
            super(http.decoder().frameListener());
            this.connection = http.connection();
        }

        @Override
        public void onWindowUpdateRead(ChannelHandlerContext context, int stream, int bytes)
                throws Http2Exception {
            waiting.remove(connection.stream(stream));
            super.onWindowUpdateRead(context, stream, bytes);
        }
    }
}
