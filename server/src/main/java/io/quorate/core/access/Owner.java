package io.quorate.core.access;

import java.util.Optional;

/**
 * The user on whose behalf leases and registered clients are created and looked up. Their ids can
 * be guessed, so they are hidden from other users. Those of user 0 (anonymous, or no user) are
 * visible to everybody.
 */
public record Owner(long user, boolean isRoot) {

    /** Sees all leases and clients. Used internally, and while authentication is off. */
    public static final Owner ANYONE = new Owner(0, true);

    /** A caller as an owner of leases. {@code privileges} is empty for a revoked credential. */
    public static Owner of(Caller caller, Optional<Privileges> privileges) {
        return new Owner(caller.user(), privileges.isPresent() && privileges.get().has(Right.ROOT));
    }

    /** Whether this owner can see the leases and registered clients of the given user. */
    public boolean sees(long itsUser) {
        return isRoot || itsUser == 0 || itsUser == user;
    }
}
