package io.quorate.core.access;

/**
 * The user on whose behalf a request is made.
 *
 * @param user the user's number, which is never reused
 * @param generation the user's generation (a counter that grows when a credential is revoked) when
 *     its credential was checked
 */
public record Caller(long user, long generation) {

    /** The caller without a credential. */
    public static final Caller ANONYMOUS = new Caller(0, 0);

    public boolean isAnonymous() {
        return user == ANONYMOUS.user;
    }
}
