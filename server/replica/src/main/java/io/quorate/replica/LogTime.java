package io.quorate.replica;

import java.util.OptionalLong;

/**
 * The log time: the replicated clock by which leases and TTLs expire. A new leader applies its
 * whole log, and takes the last time in it. From then on, it adds the time elapsed on its own
 * monotonic clock. So the leader trusts no other node's clock, and a leader change never brings a
 * deadline closer. Time without a leader does not count.
 */
final class LogTime {

    private long round;
    private long baseNanos;
    private long sinceNanos;
    private long latestNanos;
    private boolean isKnown;

    /**
     * Marks the log time (the replicated clock) as unknown. Called when this node is not the
     * leader, or has not yet applied the entries of earlier leaders.
     */
    void reset() {
        isKnown = false;
    }

    /**
     * Advances the replicated clock. Called on a leader that has applied an entry of its own term
     * or round. A Paxos leader can lose and regain the lead within one round, before all the
     * timestamps that it proposed are applied. It then resumes from its own last reading or from
     * {@code appliedNanos}, whichever is later, so that the clock never goes back.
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
