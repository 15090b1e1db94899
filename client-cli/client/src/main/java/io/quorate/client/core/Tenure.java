package io.quorate.client.core;

/**
 * The registration of a client with the cluster. The client renews it several times within its time
 * to live, until the cluster answers that it does not know the client.
 *
 * @param client the client's id
 * @param ttlNanos how long the cluster keeps the registration after the last sign of the client
 */
public record Tenure(long client, long ttlNanos) {

    /** How often the client renews it within its time to live. */
    private static final int RENEWALS_PER_TTL = 3;

    /** After a failure, the client tries again after this part of the time to live. */
    private static final int RETRIES_PER_TTL = 30;

    /** The time between two renewals. */
    public long pauseNanos() {
        return ttlNanos / RENEWALS_PER_TTL;
    }

    /** The timeout of one renewal, after which the client begins another. */
    public long patienceNanos() {
        return ttlNanos / RENEWALS_PER_TTL;
    }

    /** The pause after a renewal that failed. */
    public long againNanos() {
        return ttlNanos / RETRIES_PER_TTL;
    }

    /** Whether a renewal that failed for this reason means that the registration is lost. */
    public static boolean isOver(Reason why) {
        return why == Reason.CLIENT_UNKNOWN;
    }
}
