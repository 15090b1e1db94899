package io.quorate.replica.read;

import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Members;

/**
 * Lets the only member of a group serve linearizable reads while its store is stalled and cannot
 * apply committed entries. This is safe because no other member can have applied those entries, so
 * no client has seen their writes. The writes count as still in progress, so a read may be ordered
 * before them.
 */
public final class SingleMemberReads {

    private final EngineView engine;

    /** The last entry that this member may have applied before its restart. */
    private long mayBeVisibleIndex = Long.MAX_VALUE;

    public SingleMemberReads(EngineView engine) {
        this.engine = engine;
    }

    /**
     * Records the last log index when this member first becomes leader after it starts. That index
     * is an upper bound on what the member applied before its restart. It cannot be recorded
     * sooner, because a Paxos member learns where the log ends only when it leads.
     */
    public void turnEnds() {
        if (mayBeVisibleIndex == Long.MAX_VALUE && engine.leads()) {
            mayBeVisibleIndex = engine.lastIndex();
        }
    }

    /**
     * Whether the applied state includes every write that any client may have seen. Always false if
     * the group ever had another member. Even a removed member receives entries for a while, and
     * may show them to clients before this node has applied them.
     */
    public boolean hasAllVisibleEntries(long appliedIndex) {
        Members members = engine.members();
        boolean wasAlwaysAlone = members.members().size() == 1 && members.removed().isEmpty();
        return wasAlwaysAlone && appliedIndex >= mayBeVisibleIndex;
    }
}
