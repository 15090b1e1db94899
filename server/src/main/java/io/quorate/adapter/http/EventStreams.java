package io.quorate.adapter.http;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.ScheduledFuture;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Sends server-sent events to all open consoles, once a second. While authentication is on, each
 * caller is authorized again for every event, and the event's data is read with that caller's
 * credentials. While no console is open, no data is read. Runs on the server's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write ends in channelInactive.
final class EventStreams {

    /** The maximum number of open console streams. Only people use them, so few suffice. */
    static final int STREAMS_MAX = 32;

    private static final long PERIOD_MILLIS = 1_000;

    private final Console console;
    private final AccessCheck access;
    private final Map<Channel, Visitor> open = new LinkedHashMap<>();
    private final Set<Optional<Visitor>> polling = new HashSet<>();
    private Optional<ScheduledFuture<?>> timer = Optional.empty();

    EventStreams(Console console, AccessCheck access) {
        this.access = access;
        this.console = console;
    }

    boolean hasCapacity() {
        return open.size() < STREAMS_MAX;
    }

    /** Begins to send events on a connection, until it closes. */
    void open(Channel channel, Visitor visitor) {
        open.put(channel, visitor);
        channel.closeFuture().addListener(_ -> closed(channel));
        channel.writeAndFlush(head());
        EventLoop loop = channel.eventLoop();
        Runnable poll = () -> poll(loop);
        if (timer.isEmpty())
            timer =
                    Optional.of(
                            loop.scheduleAtFixedRate(
                                    poll, PERIOD_MILLIS, PERIOD_MILLIS, MILLISECONDS));
        poll.run();
    }

    private static DefaultHttpResponse head() {
        var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, "text/event-stream; charset=utf-8")
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED)
                .set("x-accel-buffering", "no") // Or nginx holds the events back.
                .set("x-content-type-options", "nosniff");
        return response;
    }

    private void closed(Channel channel) {
        open.remove(channel);
        if (!open.isEmpty()) return;
        timer.ifPresent(running -> running.cancel(false));
        timer = Optional.empty();
    }

    private void poll(EventLoop loop) {
        for (Optional<Visitor> visitor :
                open.values().stream().map(access::actingFor).distinct().toList()) {
            if (!polling.add(visitor)) continue;
            state(visitor)
                    .whenCompleteAsync(
                            (json, failure) -> {
                                polling.remove(visitor);
                                if (failure == null) send(json, channelsOf(visitor));
                                else if (AccessRefusal.unwrap(failure) instanceof AccessRefusal)
                                    channelsOf(visitor).forEach(Channel::close);
                            },
                            loop);
        }
    }

    private CompletionStage<String> state(Optional<Visitor> visitor) {
        if (visitor.isEmpty()) return console.clusterState(visitor);
        return access.admit(visitor.get(), Authority.Permission.OBSERVE, ConsoleRoutes.STREAM)
                .thenCompose(_ -> console.clusterState(visitor));
    }

    private List<Channel> channelsOf(Optional<Visitor> visitor) {
        return open.keySet().stream()
                .filter(channel -> access.actingFor(open.get(channel)).equals(visitor))
                .toList();
    }

    /** Sends an event. Closes connections that have stopped reading, as their clients are gone. */
    private static void send(String json, List<Channel> channels) {
        byte[] event = ("data: " + json + "\n\n").getBytes(StandardCharsets.UTF_8);
        for (Channel channel : channels) {
            if (channel.isWritable()) {
                channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(event)));
            } else {
                channel.close();
            }
        }
    }
}
