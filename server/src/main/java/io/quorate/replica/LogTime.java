package io.quorate.replica;

import java.util.OptionalLong;

/**
 * The log time, the clock of lease and TTL expiry, as a leader continues it: the time that the log
 * had reached when this node led with everything applied, plus the monotonic time since then. So no
 * other node's clock is trusted, a change of leader never brings a deadline nearer, and time
 * without a leader does not count.
 */
final class LogTime {

    private long round;
    private long baseNanos;
    private long sinceNanos;
    private long latestNanos;
    private boolean isKnown;

    /** This node does not lead, or has not applied everything from before its leadership. */
    void reset() {
        isKnown = false;
    }

    /**
     * This node leads, and has applied an entry of its own round. A Paxos leader may resume a
     * round. It then goes on from where it stopped, because its last stamps may not be applied yet.
     *
     * @param appliedNanos the time of the log, as applied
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

    /** The current time of the log; empty if this node cannot know it. */
    OptionalLong at(long nowNanos) {
        return isKnown
                ? OptionalLong.of(baseNanos + Math.max(0, nowNanos - sinceNanos))
                : OptionalLong.empty();
    }
}
