package io.quorate.api.http;

import static io.netty.handler.codec.http.HttpVersion.HTTP_1_1;

import com.google.protobuf.ByteString;

import io.grpc.Attributes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.quorate.api.http.ResponseWriter.Framing;

import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads one HTTP connection's requests, within size and time limits. Runs on the event loop.
 *
 * <p>HTTP pipelining is not supported. A request that arrives before the previous request is
 * answered is dropped, and the client must resend it on a new connection.
 */
final class GatewayConnection extends SimpleChannelInboundHandler<HttpObject> {

    /** How long a client may take to send its first request, and to send each request body. */
    private static final long REQUEST_SECONDS = 10;

    private static final long IDLE_SECONDS = 60;

    /**
     * The idle timeout while the node is stopping. A request that arrives within this time gets an
     * error response instead of a closed connection.
     */
    private static final long STOPPING_IDLE_SECONDS = 1;

    private static final int PIECE_BYTES = 1 << 10;

    private final HttpGateway gateway;
    private final Attributes connection;
    private final Function<String, HttpApi> apiOfUri;
    private ChannelHandlerContext context;
    private Optional<Future<?>> timer = Optional.empty();

    /** The request whose body is being received. */
    private Optional<HttpRequest> reading = Optional.empty();

    private int bodyBytesMax;
    private ByteString.Output body = ByteString.newOutput(PIECE_BYTES);
    private Optional<Exchange> exchange = Optional.empty();

    /** Whether the connection is closing, and serves no further request. */
    private boolean isClosing;

    /**
     * Whether a refused request's body is still arriving. Closing now would reset the connection,
     * and lose the error response.
     */
    private boolean isDraining;

    /** Whether the node is stopping. New requests are then refused without being executed. */
    private boolean isStopping;

    GatewayConnection(
            HttpGateway gateway, Attributes connection, Function<String, HttpApi> apiOfUri) {
        this.gateway = gateway;
        this.connection = connection;
        this.apiOfUri = apiOfUri;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        setTimer(REQUEST_SECONDS);
    }

    private void setTimer(long seconds) {
        stopTimer();
        timer = Optional.of(context.executor().schedule(this::timeOut, seconds, TimeUnit.SECONDS));
    }

    private void stopTimer() {
        timer.ifPresent(running -> running.cancel(false));
    }

    private void timeOut() {
        if (reading.isEmpty()) {
            var _ = context.close();
            return;
        }
        String why = "the body did not arrive within " + REQUEST_SECONDS + " s";
        refuse(new HttpRefusal(HttpResponseStatus.REQUEST_TIMEOUT, why), false);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext unused, HttpObject part) {
        if (part instanceof HttpRequest request) {
            if (exchange.isPresent()) isClosing = true;
            if (isClosing) return;
            reading = Optional.of(request);
            setTimer(REQUEST_SECONDS);
        }
        if (reading.isPresent()) {
            try {
                read(reading.get(), part);
            } catch (HttpRefusal why) {
                refuse(why, !(part instanceof LastHttpContent) && part.decoderResult().isSuccess());
            }
        } else if (isDraining && part instanceof LastHttpContent) {
            isDraining = false;
            if (exchange.isEmpty()) afterResponse();
        }
    }

    private void read(HttpRequest request, HttpObject part) {
        if (part.decoderResult().isFailure())
            throw HttpRefusal.invalid("the request is no valid HTTP, or its head is too long");
        if (part instanceof HttpRequest) admit(request);
        if (part instanceof HttpContent content) append(content.content());
        if (!(part instanceof LastHttpContent)) return;
        stopTimer();
        ByteString whole = body.toByteString();
        gateway.uploads.complete(whole.size());
        body = ByteString.newOutput(PIECE_BYTES);
        isClosing |=
                !HttpUtil.isKeepAlive(request)
                        || !isHttp11(request)
                        || request.method().equals(HttpMethod.HEAD);
        begin().call(request, whole, connection);
    }

    private void admit(HttpRequest request) {
        if (isStopping) throw stopping();
        HttpHeaders headers = request.headers();
        if (headers.contains("origin") || !"none".equals(headers.get("sec-fetch-site", "none")))
            throw new HttpRefusal(
                    HttpResponseStatus.FORBIDDEN, "pages in a browser cannot use this API");
        bodyBytesMax = apiOfUri.apply(request.uri()).bodyBytesMax();
        checkSize(HttpUtil.getContentLength(request, 0L));
        if (HttpUtil.is100ContinueExpected(request)) {
            var goOn = new DefaultFullHttpResponse(HTTP_1_1, HttpResponseStatus.CONTINUE);
            var _ = context.writeAndFlush(goOn);
        }
    }

    private void checkSize(long bytes) {
        if (bytes > bodyBytesMax)
            throw new HttpRefusal(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                    "a body has at most " + bodyBytesMax + " bytes");
    }

    private void append(ByteBuf piece) {
        byte[] bytes = ByteBufUtil.getBytes(piece);
        body.write(bytes, 0, bytes.length);
        boolean fits = gateway.uploads.add(bytes.length);
        checkSize(body.size());
        if (fits || body.size() <= PIECE_BYTES) return;
        gateway.memory.requests().countRefusal();
        throw new HttpRefusal(
                HttpResponseStatus.TOO_MANY_REQUESTS,
                "this member is overloaded (limit reached: bytes of requests)");
    }

    private static boolean isHttp11(HttpRequest request) {
        return request.protocolVersion().equals(HTTP_1_1);
    }

    private void refuse(HttpRefusal why, boolean drains) {
        dropBody();
        isClosing = true;
        isDraining = drains;
        setTimer(REQUEST_SECONDS);
        begin().refuse(why);
    }

    private void dropBody() {
        gateway.uploads.drop(body.size());
        body = ByteString.newOutput(PIECE_BYTES);
    }

    private Exchange begin() {
        HttpRequest request = reading.orElseThrow();
        reading = Optional.empty();
        boolean isChunked = isHttp11(request);
        boolean hasBody = !request.method().equals(HttpMethod.HEAD);
        HttpApi api = apiOfUri.apply(request.uri());
        Supplier<Framing> framing = () -> new Framing(isChunked, !isClosing, hasBody);
        exchange = Optional.of(new Exchange(gateway, context, api, framing, this::afterResponse));
        return exchange.get();
    }

    private void afterResponse() {
        exchange = Optional.empty();
        if (!isClosing) {
            awaitNextRequest();
        } else if (!isDraining) {
            var _ = context.close();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext unused, Object event) {
        switch (event) {
            case HttpGateway.Stopping _ -> stop();
            case HttpGateway.Stopped _ -> exchange.ifPresent(Exchange::timeOut);
            default -> context.fireUserEventTriggered(event);
        }
    }

    private void stop() {
        isStopping = true;
        if (reading.isPresent()) refuse(stopping(), true);
        else if (exchange.isEmpty()) awaitNextRequest();
    }

    private static HttpRefusal stopping() {
        return new HttpRefusal(
                HttpResponseStatus.SERVICE_UNAVAILABLE, "this member is stopping; not done");
    }

    private void awaitNextRequest() {
        setTimer(isStopping ? STOPPING_IDLE_SECONDS : IDLE_SECONDS);
    }

    @Override
    public void channelInactive(ChannelHandlerContext unused) {
        isClosing = true;
        stopTimer();
        reading = Optional.empty();
        dropBody();
        exchange.ifPresent(Exchange::close);
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext unused, Throwable cause) {
        var _ = context.close();
    }
}
