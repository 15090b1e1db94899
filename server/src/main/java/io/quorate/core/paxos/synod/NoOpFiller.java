package io.quorate.core.paxos.synod;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;

/**
 * The no-op that fills the gaps which a new leader finds in the log.
 *
 * <p>Filling gaps may choose an old leader's later command without its earlier one. But pipelined
 * writes rely on those before them, and a timed command on the timestamp before it. So every
 * replica applies a command as a no-op unless it directly follows a value of the same leader. That
 * also voids an old leader's commands above a later leader's opening no-op.
 */
public final class NoOpFiller {

    /** The ballot round that marks a gap-filling no-op. No real ballot has this round. */
    public static final long ORIGIN = 1;

    private NoOpFiller() {}

    public static Entry at(long slot) {
        return Entry.noOp(ORIGIN, slot);
    }

    /**
     * The entry to apply: a no-op for a command whose predecessor is of another round, else the
     * chosen value.
     */
    public static Entry unlessInOrder(LogId before, Entry chosen) {
        boolean isOrphan = chosen.kind() == Entry.Kind.COMMAND && chosen.term() != before.term();
        return isOrphan ? at(chosen.index()) : chosen;
    }
}
