package io.quorate.client.core;

/**
 * The renewal schedule of a client's registration for exactly-once writes. The client renews
 * several times within the time to live, until the cluster answers that it does not know the
 * client.
 *
 * @param client the client's id
 * @param ttlNanos how long the cluster keeps the registration after it last heard from the client
 */
public record Tenure(long client, long ttlNanos) {

    /** How many times the client renews its registration within one time to live. */
    private static final int RENEWALS_PER_TTL = 3;

    /** A failed renewal is retried after the time to live divided by this number. */
    private static final int RETRIES_PER_TTL = 30;

    /** The time between two renewals of the client's registration. */
    public long pauseNanos() {
        return ttlNanos / RENEWALS_PER_TTL;
    }

    /**
     * The timeout of one attempt to renew the client's registration. The client then tries again.
     */
    public long patienceNanos() {
        return ttlNanos / RENEWALS_PER_TTL;
    }

    /** The pause after a renewal that failed. */
    public long againNanos() {
        return ttlNanos / RETRIES_PER_TTL;
    }

    /**
     * Whether a keep-alive that failed for this reason means that the cluster has dropped the
     * client's registration for exactly-once writes.
     */
    public static boolean isOver(Reason why) {
        return why == Reason.CLIENT_UNKNOWN;
    }
}
