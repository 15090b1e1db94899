package io.quorate.core.paxos.synod;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;

/**
 * The no-op with which a new leader fills gaps in the log.
 *
 * <p>An old leader's command may be lost and leave a gap, while that leader's next command is
 * chosen. The chosen command, such as a pipelined write, may depend on the lost one, such as an
 * earlier write or a timestamp. So a replica executes a command only if the entry just before it is
 * from the same ballot, and otherwise treats the command as a no-op. This rule also cancels an old
 * leader's commands that come after a newer leader's first no-op in the log.
 */
public final class NoOpFiller {

    /** The ballot round that marks a gap-filling no-op. No real ballot has this round. */
    public static final long ORIGIN = 1;

    private NoOpFiller() {}

    public static Entry at(long slot) {
        return Entry.noOp(ORIGIN, slot);
    }

    /**
     * The entry to apply for a chosen value. A command becomes a no-op if the preceding log entry
     * was proposed in a different ballot. The reason: an earlier command from the same ballot as
     * this command may have been lost, and this command may depend on it.
     */
    public static Entry unlessInOrder(LogId before, Entry chosen) {
        boolean isOrphan = chosen.kind() == Entry.Kind.COMMAND && chosen.term() != before.term();
        return isOrphan ? at(chosen.index()) : chosen;
    }
}
