package io.quorate.core.dynamo;

import io.quorate.core.causal.Dots;

/**
 * A summary of a member's durable state, which it sends to a peer for anti-entropy.
 *
 * @param condition a leaver that never got all rows, or has lost some, says that it is joining
 * @param unlisted the part of its clock that only a full sync can pass on
 * @param isSettled whether it has no write that its clock does not show: no stray and no hint
 * @param yours what the receiver has reported to it since the receiver last joined
 */
public record Report(
        Condition condition, Dots seen, Dots unlisted, long digest, boolean isSettled, Dots yours) {

    /** Whether its sender is a replica that serves, and has no strays and no hints. */
    boolean isCalm() {
        return condition == Condition.SERVING && isSettled;
    }

    /** Whether its sender has served in its seat, and has lost nothing since. */
    boolean isComplete() {
        return condition == Condition.SERVING || condition == Condition.LEAVING;
    }

    int bytes() {
        return seen.bytes() + unlisted.bytes() + yours.bytes();
    }
}
