package io.quorate.adapter.http;

import java.util.concurrent.CompletionStage;

/**
 * Authenticates and authorizes HTTP callers. It is called on the HTTP server's only thread, so it
 * must not block. Results may come on any thread. A refusal fails the returned future with an
 * {@link AccessRefusal}.
 */
public interface Authority {

    enum Permission {
        SIGNED_IN,
        OBSERVE
    }

    boolean areUsersOn();

    /**
     * Checks the caller's permission, and returns its user name: anonymous if it has no
     * credentials. {@code path} is the page, for the audit log.
     */
    CompletionStage<String> admit(Visitor visitor, Permission permission, String path);

    /** Exchanges a password for a token. Wrong passwords throttle the caller's address. */
    CompletionStage<String> signIn(Visitor visitor, String user, String password);
}
