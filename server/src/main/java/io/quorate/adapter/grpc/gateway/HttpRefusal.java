package io.quorate.adapter.grpc.gateway;

import io.netty.handler.codec.http.HttpResponseStatus;

/** Why a request does not become a call. So it is not done. */
final class HttpRefusal extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final int status;

    HttpRefusal(HttpResponseStatus status, String message) {
        super(message, null, false, false);
        this.status = status.code();
    }

    static HttpRefusal invalid(String message) {
        return new HttpRefusal(HttpResponseStatus.BAD_REQUEST, message);
    }

    HttpResponseStatus status() {
        return HttpResponseStatus.valueOf(status);
    }
}
