package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.directory.Spread;
import io.quorate.core.engine.GroupId;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Balances the leaders over the nodes when a group or a voter has appeared. Once they are even it stops, so an
 * operator's choice of a leader stays. It never moves the leader of group 1.
 */
final class Spreading {

    private final NodeId self;
    private SortedSet<NodeId> votersBefore = new TreeSet<>();
    private SortedSet<GroupId> groupsBefore = new TreeSet<>();

    /** Limited, because an unhealthy member of an older release transfers each leadership back. */
    private int movesLeft;

    Spreading(NodeId self) {
        this.self = self;
    }

    /**
     * @param voters those that are up and healthy
     */
    void look(Collection<Ward> wards, SortedSet<NodeId> voters) {
        var groups = new TreeSet<GroupId>();
        wards.forEach(ward -> groups.add(ward.group));
        if (!groupsBefore.containsAll(groups) || !votersBefore.containsAll(voters))
            movesLeft = 2 * wards.size();
        groupsBefore = groups;
        votersBefore = voters;
        if (movesLeft == 0 || wards.stream().anyMatch(Ward::isAsked)) return;
        List<NodeId> leaders =
                wards.stream().flatMap(ward -> ward.engine.bearings().leader().stream()).toList();
        if (leaders.size() < wards.size()) return;
        Optional<Spread.Move> move = Spread.next(voters, leaders);
        if (move.isEmpty()) movesLeft = 0;
        else if (move.get().from().equals(self)) handOverOne(wards, move.get().to());
    }

    private void handOverOne(Collection<Ward> wards, NodeId to) {
        for (Ward ward : wards) {
            if (ward.group.isFirst() || !ward.isAtHand() || !ward.mayGoTo(to)) continue;
            movesLeft--;
            ward.handOver(to);
            return;
        }
    }
}
