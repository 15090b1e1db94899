package io.quorate.replica.snapshot;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineStatus;

import java.util.TreeMap;

/**
 * The members that have received a snapshot, but still lack the entries written since it was taken.
 * The journal keeps those entries until the members have them. Otherwise each member would need one
 * snapshot after another for as long as clients write.
 */
public final class CatchUpTracker {

    private static final class Member {
        long matchIndex;
        long progressNanos;

        /** The catch-up target: the leader's last index at the previous check. */
        long goal = Long.MAX_VALUE;

        Member(long matchIndex, long progressNanos) {
            this.matchIndex = matchIndex;
            this.progressNanos = progressNanos;
        }
    }

    private final long timeoutNanos;
    private final TreeMap<NodeId, Member> members = new TreeMap<>();

    /** If a member makes no progress for this long, the journal stops keeping entries for it. */
    public CatchUpTracker(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /** Starts tracking a member that has installed a snapshot at this index. */
    public void begin(long nowNanos, NodeId member, long index) {
        members.put(member, new Member(index, nowNanos));
    }

    public boolean isEmpty() {
        return members.isEmpty();
    }

    /** Forgets the members that have caught up, timed out or no longer follow this node. */
    public void tick(long nowNanos, EngineStatus engine) {
        members.entrySet().removeIf(it -> isDone(nowNanos, it.getKey(), it.getValue(), engine));
    }

    private boolean isDone(long nowNanos, NodeId id, Member member, EngineStatus engine) {
        Long match = engine.matchIndexes().get(id);
        if (match == null) return true;
        if (match > member.matchIndex) {
            member.matchIndex = match;
            member.progressNanos = nowNanos;
        }
        if (member.matchIndex >= member.goal) return true;
        member.goal = engine.lastIndex();
        return nowNanos - member.progressNanos >= timeoutNanos;
    }

    /** The tracked members need all entries after this index; Long.MAX_VALUE if none do. */
    public long neededIndex() {
        long needed = Long.MAX_VALUE;
        for (Member member : members.values()) needed = Math.min(needed, member.matchIndex);
        return needed;
    }
}
