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

    /** An upper bound on the last log index that this member applied before its restart. */
    private long mayBeVisibleIndex = Long.MAX_VALUE;

    public SingleMemberReads(EngineView engine) {
        this.engine = engine;
    }

    /**
     * Records the last log index when this member first becomes leader after a start. The member
     * cannot have applied anything beyond that index before it restarted. The index is not known
     * sooner, because a Paxos member learns where the log ends only when it becomes leader.
     */
    public void turnEnds() {
        if (mayBeVisibleIndex == Long.MAX_VALUE && engine.leads()) {
            mayBeVisibleIndex = engine.lastIndex();
        }
    }

    /**
     * Whether the applied state is sure to include every write that a client may have seen. Always
     * false if the group ever had another member, even one that is now removed. A removed member
     * still receives entries for a while, and may show them to clients before this node applies
     * them.
     */
    public boolean hasAllVisibleEntries(long appliedIndex) {
        Members members = engine.members();
        boolean wasAlwaysAlone = members.members().size() == 1 && members.removed().isEmpty();
        return wasAlwaysAlone && appliedIndex >= mayBeVisibleIndex;
    }
}
