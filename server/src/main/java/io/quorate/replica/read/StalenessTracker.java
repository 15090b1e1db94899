package io.quorate.replica.read;

import java.util.OptionalLong;

/**
 * Bounds the staleness of the state, for bounded-staleness reads, using only this node's monotonic
 * clock. A read index requested at some time covers every write acknowledged before that time, and
 * so does a state that has applied the index.
 */
final class StalenessTracker {

    private boolean isKnown;
    private long asOfNanos;

    /**
     * Records that a confirmed read index was applied.
     *
     * @param requestedNanos when the read index was requested
     */
    void confirmed(long requestedNanos) {
        if (isKnown && requestedNanos - asOfNanos <= 0) return;
        isKnown = true;
        asOfNanos = requestedNanos;
    }

    /**
     * An upper bound on the state's staleness: it has every older acknowledged write; empty if
     * unknown.
     */
    OptionalLong stalenessNanos(long nowNanos) {
        return isKnown ? OptionalLong.of(nowNanos - asOfNanos) : OptionalLong.empty();
    }
}
