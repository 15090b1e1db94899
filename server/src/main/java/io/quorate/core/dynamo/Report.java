package io.quorate.core.dynamo;

import io.quorate.core.causal.Dots;

/**
 * What one member tells another of its forced state.
 *
 * @param condition a leaver that never got all rows, or has lost some, says that it is joining
 * @param unlisted the part of its clock that only a walk can pass on
 * @param isSettled whether it has no write that its clock does not show: no stray and no hint
 * @param yours what the receiver has reported to it since the receiver last joined
 */
public record Report(
        Condition condition, Dots seen, Dots unlisted, long digest, boolean isSettled, Dots yours) {

    /** Whether its sender is a replica with nothing unusual under way. */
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
