package io.quorate.adapter.http;

import io.netty.handler.codec.http.HttpResponseStatus;

import java.util.concurrent.CompletionException;

/** A request was refused by access control and had no effect. The message is for people. */
public final class AccessRefusal extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int status;

    public AccessRefusal(HttpResponseStatus status, String why) {
        super(why, null, false, false);
        this.status = status.code();
    }

    /** The cause of a future's failure, without the wrapper that dependent stages add. */
    public static Throwable unwrap(Throwable failure) {
        boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
        return isWrapped ? failure.getCause() : failure;
    }

    HttpReply reply() {
        return HttpReply.plain(HttpResponseStatus.valueOf(status), getMessage());
    }
}
