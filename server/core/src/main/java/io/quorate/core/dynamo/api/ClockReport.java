package io.quorate.core.dynamo.api;

import io.quorate.core.causal.DotSet;

/**
 * A summary of a member's durable state, which the member sends to a peer for anti-entropy.
 *
 * @param condition the sender's state. A leaving replica with incomplete data reports JOINING
 * @param seen the sender's version vector
 * @param unlisted the writes in {@code seen} that the sender can transfer only by a full sync
 * @param isSettled whether the sender stores no hints, and {@code seen} covers every write that it
 *     stores
 * @param reportedByReceiver the writes that the receiver listed in its own earlier reports. If the
 *     receiver now lacks any of these writes, it knows that it has lost data
 */
public record ClockReport(
        ReplicaCondition condition,
        DotSet seen,
        DotSet unlisted,
        long digest,
        boolean isSettled,
        DotSet reportedByReceiver) {

    /**
     * Whether the sender is a serving replica, holds no hinted writes for others, and has included
     * every write that it stores in this report.
     */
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
