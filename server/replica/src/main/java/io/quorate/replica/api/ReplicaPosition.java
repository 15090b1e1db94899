package io.quorate.replica.api;

import io.quorate.core.session.Floor;
import io.quorate.core.state.KeyValueMachine;

/**
 * The position of a replica when it responded: its term, epoch and revision.
 *
 * @param term the replica's term or ballot round
 * @param reached the epoch and revision of its state
 * @param stalenessNanos an upper bound on staleness: the state includes every write acknowledged at
 *     least this long before the request arrived; {@link #UNKNOWN} if not known
 */
public record ReplicaPosition(long term, Floor reached, long stalenessNanos) {

    /** The staleness value that means "not measured", because the request did not ask for it. */
    public static final long UNKNOWN = -1;

    public ReplicaPosition(long term, Floor reached) {
        this(term, reached, UNKNOWN);
    }

    /** A replica's position: the given term, and the state machine's epoch and revision. */
    public static ReplicaPosition of(long term, KeyValueMachine state) {
        return new ReplicaPosition(term, new Floor(state.epoch(), state.revision()));
    }

    /** Whether a replica with this state is still at this position. */
    public boolean isAt(long currentTerm, KeyValueMachine state) {
        return term == currentTerm && revision() == state.revision() && epoch() == state.epoch();
    }

    /** The revision of the replica's state. */
    public long revision() {
        return reached.revision();
    }

    /** The epoch of the replica's state, which counts restores and site promotions. */
    public long epoch() {
        return reached.epoch();
    }

    /** The same position, with a known limit on the staleness. */
    public ReplicaPosition withStaleness(long nanos) {
        return new ReplicaPosition(term, reached, nanos);
    }
}
