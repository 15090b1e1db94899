package io.quorate.core.dynamo.api;

import io.quorate.core.causal.DotSet;

/**
 * A summary of a member's durable state, which it sends to a peer for anti-entropy.
 *
 * @param condition a leaver that never got all rows, or has lost some, says that it is joining
 * @param unlisted the part of its clock that only a full sync can pass on
 * @param isSettled whether it has no write that its clock does not show: no stray and no hint
 * @param reportedByReceiver what the receiver has reported to it since the receiver last joined
 */
public record ClockReport(
        ReplicaCondition condition,
        DotSet seen,
        DotSet unlisted,
        long digest,
        boolean isSettled,
        DotSet reportedByReceiver) {

    /** Whether its sender is a replica that serves, and has no strays and no hints. */
    public boolean isSteady() {
        return condition == ReplicaCondition.SERVING && isSettled;
    }

    /** Whether its sender has served in its seat, and has lost nothing since. */
    public boolean isComplete() {
        return condition == ReplicaCondition.SERVING || condition == ReplicaCondition.LEAVING;
    }

    int bytes() {
        return seen.bytes() + unlisted.bytes() + reportedByReceiver.bytes();
    }
}
