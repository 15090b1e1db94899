package io.quorate.core.access;

/**
 * For whom leases and registered clients are made and found. Their ids can be guessed, so to other
 * users they do not exist. Those of user 0, which is anonymous or nobody, are everybody's.
 */
public record Owner(long user, boolean isRoot) {

    /** Every caller while users are off, and the cluster itself. */
    public static final Owner ANYONE = new Owner(0, true);

    /** Whether what belongs to a user exists for this owner. */
    public boolean sees(long itsUser) {
        return isRoot || itsUser == 0 || itsUser == user;
    }
}
