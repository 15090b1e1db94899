package io.quorate.core.swim;

import io.quorate.core.NodeId;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * This member's view of the other members at one moment.
 *
 * @param liveness the liveness of each member that this member probes
 * @param byDatagram the members that acknowledge this member's datagrams
 * @param localHealthScore from 0 to 8: the number of protocol periods that this member adds to each
 *     probe's timeout, because this member is itself slow
 * @param refutations how often this member has refuted a suspicion that it is down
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
