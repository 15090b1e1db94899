package io.quorate.replica.read;

import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Members;

/**
 * Lets the only member of a group serve linearizable reads while its store takes no entries. Nobody
 * learns of an entry before a member has applied it. So for the only member, an entry that waits is
 * a write that is still under way, and a read may come before it.
 */
public final class SingleMemberReads {

    private final EngineView engine;

    /** The last entry that this member may have applied before its restart. */
    private long mayBeVisibleIndex = Long.MAX_VALUE;

    public SingleMemberReads(EngineView engine) {
        this.engine = engine;
    }

    /** Under Paxos a member knows how far its log reaches only when it leads. */
    public void turnEnds() {
        if (mayBeVisibleIndex == Long.MAX_VALUE && engine.leads()) {
            mayBeVisibleIndex = engine.lastIndex();
        }
    }

    /**
     * Whether a state holds everything that any caller may have seen. That is never sure once a
     * member was removed, because it gets entries for a while, and may serve them.
     */
    public boolean hasAllVisibleEntries(long appliedIndex) {
        Members members = engine.members();
        boolean wasAlwaysAlone = members.members().size() == 1 && members.removed().isEmpty();
        return wasAlwaysAlone && appliedIndex >= mayBeVisibleIndex;
    }
}
