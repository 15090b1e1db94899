package io.quorate.client.core;

import java.util.Optional;

/**
 * The failure of a call.
 *
 * @param outcome whether the operation took effect
 * @param message human-readable details, in one line
 * @param leader the leader that the client last heard of
 * @param receipt if the operation was done: a revision that contains it
 */
public record Failure(
        Outcome outcome,
        Reason reason,
        String message,
        LeaderHint leader,
        Optional<Floors.Place> receipt) {

    /** Creates a failure without a receipt (the revision at which the operation took effect). */
    public Failure(Outcome outcome, Reason reason, String message, LeaderHint leader) {
        this(outcome, reason, message, leader, Optional.empty());
    }

    /** A failure for an operation that took effect, although the server returned an error. */
    static Failure ofDone(Input.Refused refused, LeaderHint leader) {
        return new Failure(
                Outcome.DONE, refused.reason(), refused.message(), leader, refused.receipt());
    }
}
