package io.quorate.client.core;

/**
 * The renewal schedule of a client's registration for exactly-once writes. The cluster keeps the
 * registration for {@code ttlNanos} after it last heard from the client. The client renews several
 * times within that time, until the cluster answers that it does not know the client.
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

    /** The timeout of one attempt to renew the client's registration, before it tries again. */
    public long patienceNanos() {
        return ttlNanos / RENEWALS_PER_TTL;
    }

    /** The pause after a renewal that failed. */
    public long againNanos() {
        return ttlNanos / RETRIES_PER_TTL;
    }

    /** Whether this keep-alive failure means the client's exactly-once registration is gone. */
    public static boolean isOver(Reason why) {
        return why == Reason.CLIENT_UNKNOWN;
    }
}
