package io.quorate.core.paxos.synod;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;

/**
 * The no-op value, for slots that a new leader finds empty below others.
 *
 * <p>Paxos may so choose a leader's later command without its earlier one. But the writes of a
 * pipeline rely on those before them, and a timed command on the time stamp before it. So a command
 * that does not follow a value of its own leader is applied as a filler too, on every replica. That
 * also voids an old leader's commands above a later leader's opening.
 */
public final class NoOpFiller {

    /** The origin of all fillers. No ballot has this round. */
    public static final long ORIGIN = 1;

    private NoOpFiller() {}

    public static Entry at(long slot) {
        return Entry.noOp(ORIGIN, slot);
    }

    /** What is applied for a chosen value, after what was applied in the slot before. */
    public static Entry unlessInOrder(LogId before, Entry chosen) {
        boolean isOrphan = chosen.kind() == Entry.Kind.COMMAND && chosen.term() != before.term();
        return isOrphan ? at(chosen.index()) : chosen;
    }
}
