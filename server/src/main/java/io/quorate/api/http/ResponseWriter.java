package io.quorate.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;

import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.Optional;

/**
 * Buffers one HTTP response. The buffer counts against the node's memory budget for responses. One
 * thread at a time writes to the buffer, and the event loop sends what is written.
 */
final class ResponseWriter {

    static final String JSON = "application/json";

    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private enum State {
        NEW,
        WHOLE,
        STREAMING,
        ABORTED
    }

    private final ByteBufAllocator buffers;
    private Optional<HttpResponse> unsentHead = Optional.empty();
    private Optional<ByteBuf> unsentBody = Optional.empty();
    private State state = State.NEW;
    private boolean isHeadSent;

    ResponseWriter(ByteBufAllocator buffers) {
        this.buffers = buffers;
    }

    /**
     * Begins the response, discarding anything unsent. Sets headers that keep browsers from running
     * or rendering the body.
     */
    HttpHeaders begin(HttpResponseStatus status, String contentType) {
        release();
        state = State.WHOLE;
        unsentHead = Optional.of(new DefaultHttpResponse(HttpVersion.HTTP_1_1, status));
        return unsentHead
                .get()
                .headers()
                .set("content-type", contentType)
                .set("x-content-type-options", "nosniff")
                .set("content-security-policy", "default-src 'none'; sandbox")
                .set("cross-origin-resource-policy", "same-origin")
                .set("x-accel-buffering", "no") // Stops nginx from buffering watch events.
                .set("cache-control", "no-store");
    }

    /** Switches to streaming: output is sent as it is written, before the response is complete. */
    void stream() {
        state = State.STREAMING;
    }

    boolean isStreaming() {
        return state == State.STREAMING;
    }

    /** Aborts the response without ending it, so that the client sees that it is incomplete. */
    void abort() {
        state = State.ABORTED;
    }

    private ByteBuf body() {
        if (unsentBody.isEmpty()) unsentBody = Optional.of(buffers.directBuffer());
        return unsentBody.get();
    }

    ResponseWriter text(String text) {
        body().writeCharSequence(text, UTF_8);
        return this;
    }

    ResponseWriter string(String text) {
        return text('"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"');
    }

    ResponseWriter json(MessageOrBuilder message) {
        try (Writer out = new OutputStreamWriter(new ByteBufOutputStream(body()), UTF_8)) {
            PRINTER.appendTo(message, out);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return this;
    }

    void bytes(ByteString bytes) {
        body().writeBytes(bytes.asReadOnlyByteBuffer());
    }

    /** How to frame a response: chunked or not, keep-alive or not, and no body for HEAD. */
    record Framing(boolean isChunked, boolean staysOpen, boolean hasBody) {}

    /** Sends what is buffered, if the response is streaming or complete. */
    ChannelFuture send(ChannelHandlerContext context, boolean isLast, Framing framing) {
        if (state == State.ABORTED || (state == State.NEW && isLast)) return context.close();
        if (!isLast && !isStreaming()) return context.newSucceededFuture();
        ByteBuf body = body();
        unsentBody = Optional.empty();
        if (!isHeadSent) {
            HttpResponse head = unsentHead.orElseThrow();
            if (isLast) HttpUtil.setContentLength(head, body.readableBytes());
            else HttpUtil.setTransferEncodingChunked(head, framing.isChunked());
            HttpUtil.setKeepAlive(head, framing.staysOpen());
            var _ = context.write(head);
            isHeadSent = true;
        }
        if (!framing.hasBody()) body.clear();
        return context.writeAndFlush(
                isLast ? new DefaultLastHttpContent(body) : new DefaultHttpContent(body));
    }

    void release() {
        unsentBody.ifPresent(ByteBuf::release);
        unsentBody = Optional.empty();
    }
}
