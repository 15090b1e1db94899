package io.quorate.client.core;

import java.util.ArrayDeque;

/**
 * Tracks how long a cache stays within its staleness bound. A linearizable read returns a revision
 * that includes every write completed before the read was sent. Once the cache reaches that
 * revision, the cache is valid until the read's send time plus the bound.
 */
public final class CacheLease {

    /**
     * A reading of two clocks, since neither suffices: the monotonic clock stops while the machine
     * is suspended, and the wall clock may be set back. The time since boot has neither flaw, but
     * reading it would cost more than a cache hit.
     */
    public record Moment(long nanos, long wallMillis) {

        long nanosSince(Moment earlier) {
            return Math.max(nanos - earlier.nanos, (wallMillis - earlier.wallMillis) * 1_000_000);
        }
    }

    private record Renewal(Moment sent, long revision) {}

    private final long boundNanos;
    private final ArrayDeque<Renewal> ahead = new ArrayDeque<>();
    private Moment since;
    private long reached;

    /** Starts the lease of a cache that a linearizable read has just loaded. */
    public CacheLease(long boundNanos, Moment sent, long revision) {
        this.boundNanos = boundNanos;
        this.since = sent;
        this.reached = revision;
    }

    /** Records the revision that a linearizable read returned. Record reads in the order sent. */
    public void renew(Moment sent, long revision) {
        ahead.add(new Renewal(sent, revision));
        reach(reached);
    }

    /** Records that the cache has applied all changes up to a revision. */
    public void reach(long revision) {
        reached = revision;
        while (!ahead.isEmpty() && ahead.peek().revision() <= reached)
            since = ahead.remove().sent();
    }

    /** Whether the cache is known to be no more stale than its staleness bound allows. */
    public boolean isValid(Moment now) {
        return now.nanosSince(since) < boundNanos;
    }

    /** How long the cache has lacked a revision that the cluster is known to have. */
    public long lagNanos(Moment now) {
        return ahead.isEmpty() ? 0 : now.nanosSince(ahead.peek().sent());
    }
}
