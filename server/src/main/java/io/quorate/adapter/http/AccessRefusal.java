package io.quorate.adapter.http;

import io.netty.handler.codec.http.HttpResponseStatus;

import java.util.Optional;
import java.util.concurrent.CompletionException;

/** A request was refused by access control and had no effect. The message is for people. */
public final class AccessRefusal extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The reason for the refusal. */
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

    /** The refusal that caused a future's failure; empty if it had another cause. */
    static Optional<AccessRefusal> in(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof AccessRefusal refusal ? Optional.of(refusal) : Optional.empty();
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
