package io.quorate.adapter.http;

import io.netty.handler.codec.http.HttpResponseStatus;

import java.util.concurrent.CompletionException;

/** A request was refused by access control and had no effect. The message is for people. */
public final class AccessRefusal extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public enum Kind {
        UNAUTHENTICATED,
        DENIED,
        THROTTLED,
        /** The node cannot check credentials or permissions right now. */
        UNAVAILABLE
    }

    private final Kind kind;

    public AccessRefusal(Kind kind, String why) {
        super(why, null, false, false);
        this.kind = kind;
    }

    /** The cause of a future's failure, without the wrapper that dependent stages add. */
    public static Throwable unwrap(Throwable failure) {
        boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
        return isWrapped ? failure.getCause() : failure;
    }

    HttpReply reply() {
        HttpResponseStatus status =
                switch (kind) {
                    case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
                    case DENIED -> HttpResponseStatus.FORBIDDEN;
                    case THROTTLED -> HttpResponseStatus.TOO_MANY_REQUESTS;
                    case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
                };
        return HttpReply.plain(status, getMessage());
    }
}
