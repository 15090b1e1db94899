package io.quorate.core.swim;

import io.quorate.core.NodeId;

import java.util.ArrayList;
import java.util.List;

/**
 * A gossiped update about one member. Deaths are not gossiped: each member decides them by itself.
 *
 * @param incarnation only the member raises it, to refute all accusations so far (SWIM, 4.2). It
 *     wraps around, so no accusation is too high to be refuted
 * @param accusers the members whose probes it has missed in this incarnation; empty if it is alive
 */
public record MemberUpdate(NodeId member, int incarnation, List<NodeId> accusers) {

    /** The most accusers recorded per suspect. More would not shorten the suspicion timeout. */
    static final int ACCUSERS_MAX = 3;

    public MemberUpdate {
        if (!accusers.isEmpty())
            accusers = accusers.stream().distinct().limit(ACCUSERS_MAX).toList();
    }

    static MemberUpdate alive(NodeId member, int incarnation) {
        return new MemberUpdate(member, incarnation, List.of());
    }

    MemberUpdate accusedBy(NodeId accuser) {
        return new MemberUpdate(member, incarnation, List.of(accuser));
    }

    boolean isAccusation() {
        return !accusers.isEmpty();
    }

    boolean isLaterThan(MemberUpdate other) {
        return incarnation - other.incarnation > 0;
    }

    /**
     * Merges two updates about a member. The update with the later incarnation wins. If the
     * incarnations are equal, the result lists the accusers from both updates.
     */
    MemberUpdate merge(MemberUpdate other) {
        if (other.isLaterThan(this)) return other;
        if (other.incarnation != incarnation || !other.isAccusation()) return this;
        var both = new ArrayList<>(accusers);
        both.addAll(other.accusers);
        return new MemberUpdate(member, incarnation, both);
    }

    /** The update's size in a datagram. */
    int bytes() {
        int bytes = bytes(member) + Integer.BYTES + 1;
        for (NodeId accuser : accusers) bytes += bytes(accuser);
        return bytes;
    }

    private static int bytes(NodeId id) {
        return 1 + id.name().length();
    }
}
