package io.quorate.replica.read;

import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Members;

/**
 * Lets the only member of a group serve linearizable reads while its store is stalled and cannot
 * apply committed entries. This is safe because no other member can have applied them, so no client
 * has seen them. They count as writes still in progress, and a read may be ordered before them.
 */
public final class SingleMemberReads {

    private final EngineView engine;

    /** The last entry that this member may have applied before its restart. */
    private long mayBeVisibleIndex = Long.MAX_VALUE;

    public SingleMemberReads(EngineView engine) {
        this.engine = engine;
    }

    /**
     * Records the last log index when this member first becomes leader. It cannot have applied more
     * than that before its restart. Under Paxos, the log's end is unknown until it leads.
     */
    public void turnEnds() {
        if (mayBeVisibleIndex == Long.MAX_VALUE && engine.leads()) {
            mayBeVisibleIndex = engine.lastIndex();
        }
    }

    /**
     * Whether the applied state includes every write that any client may have seen. Always false if
     * the group ever had another member. Even a removed member receives entries for a while, and
     * may show them to clients first.
     */
    public boolean hasAllVisibleEntries(long appliedIndex) {
        Members members = engine.members();
        boolean wasAlwaysAlone = members.members().size() == 1 && members.removed().isEmpty();
        return wasAlwaysAlone && appliedIndex >= mayBeVisibleIndex;
    }
}
