package io.quorate.core.access;

import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

/**
 * The user on whose behalf a request is made.
 *
 * @param user the user's number, which is never reused
 * @param generation the user's revocation counter at the time the request's credential was checked.
 *     The counter grows whenever one of the user's credentials is revoked
 */
public record Caller(long user, long generation) {

    /** The caller without a credential. */
    public static final Caller ANONYMOUS = new Caller(0, 0);

    public boolean isAnonymous() {
        return user == ANONYMOUS.user;
    }

    public RowWriter write(RowWriter to) {
        return to.varint(user).varint(generation);
    }

    public static Caller read(RowReader from) {
        return new Caller(from.varint(), from.varint());
    }
}
