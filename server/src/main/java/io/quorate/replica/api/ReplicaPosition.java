package io.quorate.replica.api;

import io.quorate.core.session.Floor;
import io.quorate.core.state.KeyValueMachine;

/**
 * The position of a replica when it responded: its term, epoch and revision.
 *
 * @param term the replica's term or ballot round
 * @param reached the epoch and revision of its state
 * @param stalenessNanos the state includes every write that was acknowledged at least this long
 *     before the request arrived; {@link #UNKNOWN} if not known
 */
public record ReplicaPosition(long term, Floor reached, long stalenessNanos) {

    /** The request did not ask for the staleness, so the replica did not determine it. */
    public static final long UNKNOWN = -1;

    public ReplicaPosition(long term, Floor reached) {
        this(term, reached, UNKNOWN);
    }

    /** The position of a replica with this state in a term. */
    public static ReplicaPosition of(long term, KeyValueMachine state) {
        return new ReplicaPosition(term, new Floor(state.epoch(), state.revision()));
    }

    /** Whether a replica with this state is still at this position. */
    public boolean isAt(long currentTerm, KeyValueMachine state) {
        return term == currentTerm && revision() == state.revision() && epoch() == state.epoch();
    }

    /** The revision of its state. */
    public long revision() {
        return reached.revision();
    }

    /** How often its state was restored. */
    public long epoch() {
        return reached.epoch();
    }

    /** The same position, with a known limit on the staleness. */
    public ReplicaPosition withStaleness(long nanos) {
        return new ReplicaPosition(term, reached, nanos);
    }
}
