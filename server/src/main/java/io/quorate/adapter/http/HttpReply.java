package io.quorate.adapter.http;

import static io.netty.handler.codec.http.HttpResponseStatus.INTERNAL_SERVER_ERROR;
import static io.netty.handler.codec.http.HttpResponseStatus.METHOD_NOT_ALLOWED;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;
import static io.netty.handler.codec.http.HttpResponseStatus.SERVICE_UNAVAILABLE;
import static io.netty.handler.codec.http.HttpResponseStatus.UNAUTHORIZED;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An HTTP response before it is encoded. {@code text} is the body. {@code allowed} is the Allow
 * header; empty unless the request's method was refused.
 */
record HttpReply(HttpResponseStatus status, String contentType, String text, String allowed) {

    private static final String PLAIN = "text/plain; charset=utf-8";

    /** The Content-Security-Policy: nothing from other sites, and no inline scripts. */
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
                    + " img-src data:; base-uri 'none'; form-action 'none';"
                    + " frame-ancestors 'none'";

    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    static final HttpReply ONLY_READS = methodNotAllowed("GET, HEAD", "GET and HEAD");
    static final HttpReply ONLY_POST = methodNotAllowed("POST", "POST");
    static final HttpReply FAILED =
            plain(INTERNAL_SERVER_ERROR, "the node failed to answer; its log says why");

    HttpReply(HttpResponseStatus status, String contentType, String text) {
        this(status, contentType, text, "");
    }

    private static HttpReply methodNotAllowed(String allowed, String inWords) {
        return new HttpReply(
                METHOD_NOT_ALLOWED, PLAIN, "this route takes only " + inWords + "\n", allowed);
    }

    static HttpReply plain(HttpResponseStatus status, String text) {
        return new HttpReply(status, PLAIN, text + "\n");
    }

    static HttpReply unavailable(String why) {
        return plain(SERVICE_UNAVAILABLE, why);
    }

    static HttpReply metrics(String text) {
        return new HttpReply(OK, PROMETHEUS, text);
    }

    static HttpReply json(HttpResponseStatus status, String text) {
        return new HttpReply(status, "application/json; charset=utf-8", text);
    }

    /** This response as a future that is already complete. */
    CompletionStage<HttpReply> now() {
        return CompletableFuture.completedStage(this);
    }

    FullHttpResponse encoded() {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        var response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
        var headers = response.headers();
        headers.set(HttpHeaderNames.CONTENT_TYPE, contentType);
        headers.set(HttpHeaderNames.CONTENT_LENGTH, body.length);
        headers.set(HttpHeaderNames.CACHE_CONTROL, "no-store");
        headers.set("x-content-type-options", "nosniff");
        headers.set("content-security-policy", POLICY);
        headers.set("referrer-policy", "no-referrer");
        if (status.equals(UNAUTHORIZED)) {
            headers.set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
        }
        if (!allowed.isEmpty()) headers.set(HttpHeaderNames.ALLOW, allowed);
        return response;
    }
}
