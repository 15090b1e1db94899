package io.quorate.core.access;

import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;

/**
 * The user on whose behalf a request is made.
 *
 * @param user the user's number, which is never reused
 * @param generation the user's revocation counter at the time the request's credential was checked.
 *     The counter grows whenever one of the user's credentials is revoked
 * @param name for an external user, its name at the identity provider; otherwise empty
 * @param roles for an external user, the roles that its token gives, ascending; otherwise empty
 */
public record Caller(long user, long generation, String name, List<String> roles) {

    /** The caller without a credential. */
    public static final Caller ANONYMOUS = new Caller(0, 0);

    /**
     * The lowest number of an external user: one that an identity provider vouches for, and that
     * the accounts do not hold. So its name and roles travel with its number.
     */
    private static final long EXTERNAL_MIN = 1L << 58;

    public Caller(long user, long generation) {
        this(user, generation, "", List.of());
    }

    /** An external user. Its number comes from a hash of its name, and owns its leases. */
    public static Caller external(long hash, String name, List<String> roles) {
        return new Caller(EXTERNAL_MIN | (hash & (EXTERNAL_MIN - 1)), 0, name, List.copyOf(roles));
    }

    public static boolean isExternal(long user) {
        return user >= EXTERNAL_MIN;
    }

    public boolean isExternal() {
        return isExternal(user);
    }

    public boolean isAnonymous() {
        return user == ANONYMOUS.user;
    }

    public RowWriter write(RowWriter to) {
        to.varint(user).varint(generation);
        return isExternal() ? to.text(name).text(String.join(",", roles)) : to;
    }

    public static Caller read(RowReader from) {
        long user = from.varint();
        long generation = from.varint();
        return isExternal(user)
                ? new Caller(user, generation, from.text(), List.of(from.text().split(",", -1)))
                : new Caller(user, generation);
    }
}
