package io.quorate.adapter.http;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.concurrent.ScheduledFuture;
import io.quorate.adapter.http.HttpRouter.Request;
import io.quorate.adapter.tls.Negotiated;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import javax.net.ssl.SSLException;

/**
 * One HTTP connection, which handles one request at a time. It stops reading while a response is
 * pending, which bounds its memory. Its single timer limits either the client (to send a request
 * and read the response) or the handler (to produce the response).
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write ends in channelInactive.
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {

    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    private final HttpRouter router;
    private final EventStreams streams;
    private final HttpLimits limits;

    /** Pipelined requests, which wait until the current request is answered. */
    private final Queue<Request> waiting = new ArrayDeque<>();

    private ScheduledFuture<?> timer;
    private boolean busy;
    private boolean isEncrypted;

    /** The current request's number. A late response has an older number, and is dropped. */
    private long exchange;

    HttpConnection(HttpRouter router, EventStreams streams, HttpLimits limits) {
        this.router = router;
        this.streams = streams;
        this.limits = limits;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        startTimer(context, limits.clientWait(), context::close);
        context.fireChannelActive();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stopTimer();
        context.fireChannelInactive();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof Negotiated connection) isEncrypted = connection.isEncrypted();
        else context.fireUserEventTriggered(event);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest message) {
        var from = (InetSocketAddress) context.channel().remoteAddress();
        Request request = Request.of(message, from.getAddress(), isEncrypted);
        if (!busy) {
            begin(context, request);
        } else if (waiting.size() < HttpLimits.PIPELINED_MAX) {
            waiting.add(request);
        } else {
            context.close();
        }
    }

    /** Turns the connection into an event stream, until the client closes it. */
    private void stream(ChannelHandlerContext context, long number, Request request) {
        if (number != exchange || !context.channel().isActive()) return;
        if (!streams.hasCapacity()) {
            respond(context, number, request, ConsoleRoutes.TOO_MANY_STREAMS);
            return;
        }
        stopTimer();
        context.channel().config().setAutoRead(true);
        streams.open(context.channel(), request.visitor());
    }

    private void begin(ChannelHandlerContext context, Request request) {
        busy = true;
        context.channel().config().setAutoRead(false);
        long number = ++exchange;
        Consumer<HttpReply> send = reply -> respond(context, number, request, reply);
        Duration timeout = request.isForConsole() ? HttpLimits.CONSOLE_WAIT : limits.probeWait();
        startTimer(context, timeout, () -> send.accept(HttpRouter.timeoutReply(request)));
        if (router.isStream(request)) {
            Runnable open = () -> stream(context, number, request);
            router.refusalOfStream(request)
                    .thenAcceptAsync(no -> no.ifPresentOrElse(send, open), context.executor());
        } else {
            router.route(request).thenAcceptAsync(send, context.executor());
        }
    }

    private void respond(
            ChannelHandlerContext context, long number, Request request, HttpReply reply) {
        if (number != exchange) return;
        exchange++;
        startTimer(context, limits.clientWait(), context::close);
        var response = reply.encoded();
        HttpUtil.setKeepAlive(response, request.keepAlive());
        context.writeAndFlush(response)
                .addListener(written -> {
                    if (written.isSuccess() && request.keepAlive()) proceed(context);
                    else context.close();
                });
    }

    /** Starts the next request. For backpressure, runs only after the previous response is sent. */
    private void proceed(ChannelHandlerContext context) {
        Request next = waiting.poll();
        if (next != null) {
            begin(context, next);
        } else {
            busy = false;
            context.channel().config().setAutoRead(true);
        }
    }

    private void startTimer(ChannelHandlerContext context, Duration wait, Runnable end) {
        stopTimer();
        timer = context.executor().schedule(end, wait.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void stopTimer() {
        if (timer != null) timer.cancel(false);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        stopTimer();
        exchange++;
        if (cause instanceof IOException || cause.getCause() instanceof SSLException) {
            context.close();
            return;
        }
        LOG.warn("http request failed remote={}", context.channel().remoteAddress(), cause);
        context.writeAndFlush(HttpReply.FAILED.encoded()).addListener(ChannelFutureListener.CLOSE);
    }
}
