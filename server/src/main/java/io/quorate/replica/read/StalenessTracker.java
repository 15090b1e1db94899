package io.quorate.replica.read;

import java.util.OptionalLong;

/**
 * Tracks how stale the state may be, for reads with bounded staleness, by this node's own monotonic
 * clock alone. When a majority confirms an index in a round that began after a moment, the index
 * covers every write that was acknowledged before that moment. So does a state that has applied it.
 */
final class StalenessTracker {

    private boolean isKnown;
    private long asOfNanos;

    /**
     * A confirmed index was applied.
     *
     * @param requestedNanos when the round was requested, before it began
     */
    void confirmed(long requestedNanos) {
        if (isKnown && requestedNanos - asOfNanos <= 0) return;
        isKnown = true;
        asOfNanos = requestedNanos;
    }

    /**
     * The state includes every write that was acknowledged at least this long ago; empty if
     * unknown.
     */
    OptionalLong stalenessNanos(long nowNanos) {
        return isKnown ? OptionalLong.of(nowNanos - asOfNanos) : OptionalLong.empty();
    }
}
