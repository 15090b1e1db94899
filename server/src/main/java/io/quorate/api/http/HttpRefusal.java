package io.quorate.api.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;

/** Rejects an HTTP request before it becomes a gRPC call. The request has had no effect. */
final class HttpRefusal extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final int status;

    /** The value of the Allow header; empty unless the HTTP method was wrong. */
    private final String allowed;

    HttpRefusal(HttpResponseStatus status, String message) {
        this(status, message, "");
    }

    private HttpRefusal(HttpResponseStatus status, String message, String allowed) {
        super(message, null, false, false);
        this.status = status.code();
        this.allowed = allowed;
    }

    static HttpRefusal wrongMethod(String allowed) {
        return new HttpRefusal(HttpResponseStatus.METHOD_NOT_ALLOWED, "use " + allowed, allowed);
    }

    void addTo(HttpHeaders response) {
        if (!allowed.isEmpty()) response.set("Allow", allowed);
    }

    static HttpRefusal invalid(String message) {
        return new HttpRefusal(HttpResponseStatus.BAD_REQUEST, message);
    }

    HttpResponseStatus status() {
        return HttpResponseStatus.valueOf(status);
    }
}
