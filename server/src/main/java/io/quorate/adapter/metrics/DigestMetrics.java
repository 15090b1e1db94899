package io.quorate.adapter.metrics;

/**
 * The results of one group's corruption checks: comparisons of digests between members, and scrubs
 * of this node's store. Safe to share between threads.
 */
public final class DigestMetrics {

    /** The timestamp that means that no comparison or scrub has run yet. */
    private static final long NEVER = Long.MIN_VALUE;

    private final NodeMetrics metrics;
    private volatile boolean isCorrupt;
    private volatile boolean isDiverged;
    private volatile long comparedNanos = NEVER;
    private volatile long scrubbedNanos = NEVER;

    public DigestMetrics(NodeMetrics metrics) {
        this.metrics = metrics;
    }

    boolean isCorrupt() {
        return isCorrupt;
    }

    boolean isDiverged() {
        return isDiverged;
    }

    double secondsSinceComparison() {
        return secondsSince(comparedNanos);
    }

    double secondsSinceScrub() {
        return secondsSince(scrubbedNanos);
    }

    private static double secondsSince(long nanos) {
        return nanos == NEVER ? Double.NaN : (System.nanoTime() - nanos) / 1e9;
    }

    /** A comparison found no difference. */
    public void matched() {
        comparedNanos = System.nanoTime();
        isDiverged = false;
    }

    /** A comparison found states that differ from the majority's or are corrupt. */
    public void mismatched() {
        matched();
        metrics.count(CountedEvent.DIGEST_MISMATCH);
    }

    /** A comparison found that no majority agrees. */
    public void diverged() {
        mismatched();
        isDiverged = true;
    }

    /** This node's state is corrupt, and was quarantined. */
    public void quarantined() {
        isCorrupt = true;
        metrics.count(CountedEvent.STATE_QUARANTINED);
    }

    /** This node has replaced its state with a healthy one. */
    public void replaced() {
        isCorrupt = false;
        metrics.count(CountedEvent.STATE_REPLACED);
    }

    /** This node's state was suspected of corruption, but has proved healthy. */
    public void cleared() {
        isCorrupt = false;
    }

    /** A scrub has read the whole store, and found no corruption. */
    public void scrubbed(long bytes) {
        metrics.count(CountedEvent.SCRUB_ENDED);
        metrics.count(CountedEvent.BYTE_SCRUBBED, bytes);
        scrubbedNanos = System.nanoTime();
    }

    /** A scrub has read the whole store, and found corruption. */
    public void foundCorruption(long bytes) {
        scrubbed(bytes);
        metrics.count(CountedEvent.SCRUB_MISMATCH);
    }
}
