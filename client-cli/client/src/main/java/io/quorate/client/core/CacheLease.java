package io.quorate.client.core;

import java.util.ArrayDeque;

/**
 * Until when a copy of some keys has every write that is older than a bound. A linearizable read
 * names a revision that includes all writes before it was sent. Once the copy has reached that
 * revision, it is valid until the bound has passed since then.
 */
public final class CacheLease {

    /**
     * A time by two clocks. The first one stops while the machine is suspended, and the second one
     * may be set back. Reading the time since boot would cost more than a hit.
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

    /** Begins with a copy that a linearizable read has made. */
    public CacheLease(long boundNanos, Moment sent, long revision) {
        this.boundNanos = boundNanos;
        this.since = sent;
        this.reached = revision;
    }

    /** A linearizable read has shown a revision. Each was sent after the one before. */
    public void renew(Moment sent, long revision) {
        ahead.add(new Renewal(sent, revision));
        reach(reached);
    }

    /** The copy has all changes up to a revision. */
    public void reach(long revision) {
        reached = revision;
        while (!ahead.isEmpty() && ahead.peek().revision() <= reached)
            since = ahead.remove().sent();
    }

    /** Whether the copy has every write that is older than the bound. */
    public boolean isValid(Moment now) {
        return now.nanosSince(since) < boundNanos;
    }

    /** For how long the copy has missed a revision that the cluster has. */
    public long lagNanos(Moment now) {
        return ahead.isEmpty() ? 0 : now.nanosSince(ahead.peek().sent());
    }
}
