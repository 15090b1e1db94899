package io.quorate.core.access;

import java.util.Optional;

/**
 * The user on whose behalf leases and exactly-once client registrations are created and looked up.
 * Their ids can be guessed, so a user's leases and registrations are hidden from other users. Those
 * owned by user 0 (anonymous, or no user) are visible to everybody.
 */
public record Owner(long user, boolean isRoot) {

    /** Sees all users' leases and clients. Used internally, and while authentication is off. */
    public static final Owner ANYONE = new Owner(0, true);

    /** A number that no user has. Only root sees what it owns. */
    public static final long NOBODY = (1L << 58) - 1;

    /**
     * The identity under which a caller owns leases. {@code privileges} is empty if the caller's
     * credential was revoked.
     */
    public static Owner of(Caller caller, Optional<Privileges> privileges) {
        return new Owner(caller.user(), privileges.isPresent() && privileges.get().has(Right.ROOT));
    }

    /** Whether this caller may see a given user's leases and exactly-once registrations. */
    public boolean sees(long itsUser) {
        return isRoot || itsUser == 0 || itsUser == user;
    }
}
