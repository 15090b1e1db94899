package io.quorate.adapter.http;

import io.netty.handler.codec.http.HttpResponseStatus;

import java.util.Optional;
import java.util.concurrent.CompletionException;

/** A visitor was not let in, and nothing was done. The message is for people. */
public final class AccessRefusal extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Why not. */
    public enum Kind {
        UNAUTHENTICATED,
        DENIED,
        THROTTLED,
        /** The node cannot decide now. */
        UNAVAILABLE
    }

    private final Kind kind;

    public AccessRefusal(Kind kind, String why) {
        super(why, null, false, false);
        this.kind = kind;
    }

    /** The refusal with which a stage has failed, if that was one. */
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
