package io.quorate.replica;

import java.util.OptionalLong;

/**
 * The log time: the replicated clock by which leases and TTLs expire. A leader continues it from
 * the last time in its fully applied log, and adds its own monotonic time since then. So no other
 * node's clock is trusted, a leader change never brings a deadline closer, and time without a
 * leader does not count.
 */
final class LogTime {

    private long round;
    private long baseNanos;
    private long sinceNanos;
    private long latestNanos;
    private boolean isKnown;

    /**
     * Marks the log time (the replicated clock) unknown: this node does not lead, or has yet to
     * apply earlier leaders' entries.
     */
    void reset() {
        isKnown = false;
    }

    /**
     * Advances the replicated clock. Called on a leader that has applied an entry of its own term
     * or round. A Paxos leader can regain the lead in the same round, with timestamps that it
     * proposed still unapplied. It then resumes from its own last reading, so the clock never goes
     * back.
     *
     * @param appliedNanos the clock's value in the applied state
     */
    void leads(long ofRound, long nowNanos, long appliedNanos) {
        if (round != ofRound) begin(ofRound, nowNanos, appliedNanos);
        else if (!isKnown) begin(ofRound, nowNanos, Math.max(appliedNanos, latestNanos));
        latestNanos = at(nowNanos).orElseThrow();
    }

    private void begin(long ofRound, long nowNanos, long appliedNanos) {
        isKnown = true;
        round = ofRound;
        baseNanos = appliedNanos;
        sinceNanos = nowNanos;
    }

    /** The current value of the replicated clock; empty if this node cannot know it. */
    OptionalLong at(long nowNanos) {
        return isKnown
                ? OptionalLong.of(baseNanos + Math.max(0, nowNanos - sinceNanos))
                : OptionalLong.empty();
    }
}
