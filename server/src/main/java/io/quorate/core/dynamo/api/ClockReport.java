package io.quorate.core.dynamo.api;

import io.quorate.core.causal.DotSet;

/**
 * A summary of a member's durable state, which it sends to a peer for anti-entropy.
 *
 * @param condition the sender's condition. A leaving replica with incomplete data reports JOINING
 * @param unlisted the writes in its clock that only a full sync can transfer
 * @param isSettled whether its clock shows every write that it stores, and it has no hints
 * @param reportedByReceiver the writes that the receiver has reported since the receiver last
 *     joined
 */
public record ClockReport(
        ReplicaCondition condition,
        DotSet seen,
        DotSet unlisted,
        long digest,
        boolean isSettled,
        DotSet reportedByReceiver) {

    /** Whether the sender is a serving replica whose clock shows all that it stores. */
    public boolean isSteady() {
        return condition == ReplicaCondition.SERVING && isSettled;
    }

    /** Whether the sender has finished joining, and has lost no data since. */
    public boolean isComplete() {
        return condition == ReplicaCondition.SERVING || condition == ReplicaCondition.LEAVING;
    }

    int bytes() {
        return seen.bytes() + unlisted.bytes() + reportedByReceiver.bytes();
    }
}
