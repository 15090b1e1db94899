package io.quorate.adapter.http;

import java.util.concurrent.CompletionStage;

/**
 * Knows the users and their rights. It is called on the thread that serves all pages, so it must
 * not block. Results may come on any thread. A stage fails with an {@link AccessRefusal}.
 */
public interface Authority {

    /** What a page demands. */
    enum Demand {
        SIGNED_IN,
        OBSERVE
    }

    boolean areUsersOn();

    /**
     * The name of the visitor's user, if that has what is demanded. A visitor without a secret is
     * the user anonymous.
     *
     * @param path the page, for the audit log
     */
    CompletionStage<String> admit(Visitor visitor, Demand demand, String path);

    /** A token for a password. Wrong ones slow the visitor's address. */
    CompletionStage<String> signIn(Visitor visitor, String user, String password);
}
