package io.quorate.replica.read;

import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Members;

/**
 * Lets the only member of a group serve linearizable reads while its store is stalled. No client
 * sees an entry before some member has applied it. So with one member, an unapplied entry is a
 * write still in progress, and a read may be ordered before it.
 */
public final class SingleMemberReads {

    private final EngineView engine;

    /** The last entry that this member may have applied before its restart. */
    private long mayBeVisibleIndex = Long.MAX_VALUE;

    public SingleMemberReads(EngineView engine) {
        this.engine = engine;
    }

    /** Records the end of the log once this member leads. Under Paxos it is unknown before that. */
    public void turnEnds() {
        if (mayBeVisibleIndex == Long.MAX_VALUE && engine.leads()) {
            mayBeVisibleIndex = engine.lastIndex();
        }
    }

    /**
     * Whether the applied state includes everything that any client may have seen. Always false
     * once a member was removed, because that member receives entries for a while and may serve
     * them.
     */
    public boolean hasAllVisibleEntries(long appliedIndex) {
        Members members = engine.members();
        boolean wasAlwaysAlone = members.members().size() == 1 && members.removed().isEmpty();
        return wasAlwaysAlone && appliedIndex >= mayBeVisibleIndex;
    }
}
