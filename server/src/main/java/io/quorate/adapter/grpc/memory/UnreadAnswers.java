package io.quorate.adapter.grpc.memory;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Stream;
import io.quorate.adapter.grpc.transport.Connections;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Ends calls whose clients do not read their responses, if these keep other clients from getting
 * theirs. As long as there is memory for all, clients may take their time. On the loop.
 */
public final class UnreadAnswers {

    /** How often to check which clients read. */
    public static final long LOOK_MILLIS = 1_000;

    /** How long a client may read nothing while the response budget is used up. */
    private static final long UNREAD_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** How much more a stream's client would accept, and since when this number has not changed. */
    private record Seen(int window, long sinceNanos) {}

    private final Connections connections;
    private final AnswerRoom room;
    private Map<Http2Stream, Seen> waiting = new HashMap<>();

    public UnreadAnswers(Connections connections, AnswerRoom room) {
        this.connections = connections;
        this.room = room;
    }

    /** Checks for clients that do not read. Called periodically. */
    public void look(long nowNanos) {
        if (room.hasRoom()) {
            waiting = new HashMap<>();
            return;
        }
        Map<Http2Stream, Seen> now = new HashMap<>();
        for (OpenStream open : OpenStream.allOf(connections)) {
            if (!open.hasAnswers()) continue;
            noticeReading(open.http());
            Seen before = waiting.get(open.stream());
            boolean isStill = before != null && before.window() == open.window();
            Seen seen = isStill ? before : new Seen(open.window(), nowNanos);
            if (nowNanos - seen.sinceNanos() >= UNREAD_NANOS_MAX) open.end();
            else now.put(open.stream(), seen);
        }
        waiting = now;
    }

    private void noticeReading(Http2ConnectionHandler http) {
        if (http.decoder().frameListener() instanceof Reading) return;
        http.decoder().frameListener(new Reading(http));
    }

    /**
     * Notices that a client has read something of a stream. The number alone does not show that:
     * whatever a client accepts is sent at once, and it is 0 again.
     */
    private final class Reading extends Http2FrameListenerDecorator {

        private final Http2Connection connection;

        Reading(Http2ConnectionHandler http) {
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
