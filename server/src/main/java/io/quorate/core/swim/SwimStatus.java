package io.quorate.core.swim;

import io.quorate.core.NodeId;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What a member knows at a moment.
 *
 * @param liveness of all others that it probes
 * @param byDatagram those of them that acknowledge its datagrams
 * @param localHealthScore from 0 to 8: by how many periods it extends each probe's timeout, because
 *     it is slow itself
 * @param refutations how often it has refuted an accusation
 */
public record SwimStatus(
        SortedMap<NodeId, MemberLiveness> liveness,
        List<NodeId> byDatagram,
        int localHealthScore,
        long refutations) {

    /** The liveness of any node. */
    public MemberLiveness on(NodeId member) {
        return liveness.getOrDefault(member, MemberLiveness.UNKNOWN);
    }

    /** The members with this liveness. */
    public SortedSet<NodeId> all(MemberLiveness verdict) {
        var all = new TreeSet<>(liveness.keySet());
        all.removeIf(member -> on(member) != verdict);
        return all;
    }
}
