package io.quorate.replica;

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
public record Standing(long term, Floor reached, long stalenessNanos) {

    /** The request did not ask for the staleness, so the replica did not determine it. */
    public static final long UNKNOWN = -1;

    public Standing(long term, Floor reached) {
        this(term, reached, UNKNOWN);
    }

    /** The position of a replica with this state in a term. */
    public static Standing of(long term, KeyValueMachine state) {
        return new Standing(term, new Floor(state.epoch(), state.revision()));
    }

    /** Whether a replica with this state is still at this position. */
    boolean isAt(long now, KeyValueMachine state) {
        return term == now && revision() == state.revision() && epoch() == state.epoch();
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
    Standing within(long nanos) {
        return new Standing(term, reached, nanos);
    }
}
