package io.quorate.core.paxos.synod;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;

/**
 * The no-op with which a new leader fills gaps in the log.
 *
 * <p>An old leader may propose commands A and B, of which A is lost and B is chosen. B may depend
 * on A: for example, B is a pipelined write, and A is an earlier write or a timestamp. B must then
 * not run. So a replica executes a command only if the entry just before it was proposed in the
 * same ballot, and otherwise treats the command as a no-op. This rule also cancels an old leader's
 * commands that come after a newer leader's first no-op in the log.
 */
public final class NoOpFiller {

    /** The ballot round that marks a gap-filling no-op. No real ballot has this round. */
    public static final long ORIGIN = 1;

    private NoOpFiller() {}

    public static Entry at(long slot) {
        return Entry.noOp(ORIGIN, slot);
    }

    /**
     * The entry to apply for a chosen value. A command becomes a no-op if it was proposed in a
     * different ballot than the log entry before it. In that case, the command's leader may have
     * proposed an earlier command that was lost, and this command may depend on the lost one.
     */
    public static Entry unlessInOrder(LogId before, Entry chosen) {
        boolean isOrphan = chosen.kind() == Entry.Kind.COMMAND && chosen.term() != before.term();
        return isOrphan ? at(chosen.index()) : chosen;
    }
}
