package io.quorate.core.swim;

import io.quorate.core.NodeId;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * One member's view of the others at one moment.
 *
 * @param liveness the liveness of each member that it probes
 * @param byDatagram the members that acknowledge its datagrams
 * @param localHealthScore from 0 to 8: by how many periods it extends each probe's timeout, because
 *     it is slow itself
 * @param refutations how often it has refuted an accusation
 */
public record SwimStatus(
        SortedMap<NodeId, MemberLiveness> liveness,
        List<NodeId> byDatagram,
        int localHealthScore,
        long refutations) {

    /** A node's liveness; UNKNOWN if it is not probed. */
    public MemberLiveness on(NodeId member) {
        return liveness.getOrDefault(member, MemberLiveness.UNKNOWN);
    }

    public SortedSet<NodeId> all(MemberLiveness verdict) {
        var all = new TreeSet<>(liveness.keySet());
        all.removeIf(member -> on(member) != verdict);
        return all;
    }
}
