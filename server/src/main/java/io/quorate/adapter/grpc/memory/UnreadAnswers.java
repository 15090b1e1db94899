package io.quorate.adapter.grpc.memory;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.quorate.adapter.grpc.transport.Connections;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Ends calls whose clients do not read their answers, if these keep other clients from getting
 * theirs. As long as there is room for all, clients may take their time. On the loop.
 */
public final class UnreadAnswers {

    /** How often to check which clients read. */
    public static final long LOOK_MILLIS = 1_000;

    /** How long a client may read nothing while there is no room. */
    private static final long UNREAD_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** How much more a stream's client would accept, and since when this number is the same. */
    private record Seen(int window, long sinceNanos) {}

    private final Connections connections;
    private final AnswerRoom room;
    private Map<Http2Stream, Seen> waiting = new HashMap<>();

    public UnreadAnswers(Connections connections, AnswerRoom room) {
        this.connections = connections;
        this.room = room;
    }

    /** Time has passed. */
    public void look(long nowNanos) {
        if (room.hasRoom()) {
            waiting = new HashMap<>();
            return;
        }
        Map<Http2Stream, Seen> now = new HashMap<>();
        for (Channel connection : connections.open()) {
            var http = connection.pipeline().get(Http2ConnectionHandler.class);
            if (http != null) look(nowNanos, connection.pipeline().context(http), http, now);
        }
        waiting = now;
    }

    private void look(
            long nowNanos,
            ChannelHandlerContext context,
            Http2ConnectionHandler http,
            Map<Http2Stream, Seen> now) {
        if (!(http.decoder().frameListener() instanceof Reading)) {
            http.decoder().frameListener(new Reading(http));
        }
        List<Http2Stream> unread = new ArrayList<>();
        for (Http2Stream stream : withAnswers(http.connection())) {
            int window = http.connection().remote().flowController().windowSize(stream);
            Seen before = waiting.get(stream);
            boolean isStill = before != null && before.window() == window;
            Seen seen = isStill ? before : new Seen(window, nowNanos);
            if (nowNanos - seen.sinceNanos() >= UNREAD_NANOS_MAX) unread.add(stream);
            else now.put(stream, seen);
        }
        if (unread.isEmpty()) return;
        unread.forEach(stream -> end(context, http, stream.id()));
        context.flush();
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

    private static Set<Http2Stream> withAnswers(Http2Connection connection) {
        Http2RemoteFlowController flow = connection.remote().flowController();
        Set<Http2Stream> streams = new HashSet<>();
        try {
            connection.forEachActiveStream(
                    stream -> {
                        if (flow.hasFlowControlled(stream)) streams.add(stream);
                        return true;
                    });
        } catch (Http2Exception impossible) {
            throw new IllegalStateException(impossible);
        }
        return streams;
    }

    /**
     * Ends a call. The service sees it as cancelled, and the client learns that it has asked for
     * too much.
     */
    private static void end(ChannelHandlerContext context, Http2ConnectionHandler http, int id) {
        long code = Http2Error.ENHANCE_YOUR_CALM.code();
        try {
            http.decoder().frameListener().onRstStreamRead(context, id, code);
        } catch (Http2Exception impossible) {
            throw new IllegalStateException(impossible);
        }
        http.resetStream(context, id, code, context.newPromise());
    }
}
