package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.directory.LeaderDistribution;
import io.quorate.core.engine.GroupId;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Spreads the groups' leaders evenly over the nodes after a new group or voter has appeared. Once
 * they are even it stops, so a leader that an operator picks later stays. It never moves the leader
 * of group 1.
 */
final class LeaderBalancer {

    private final NodeId self;
    private SortedSet<NodeId> votersBefore = new TreeSet<>();
    private SortedSet<GroupId> groupsBefore = new TreeSet<>();

    /**
     * How many more leadership transfers this rebalancing may make. Without a limit, rebalancing
     * might never end: an unhealthy member that runs an older release gives up every leadership
     * that it is handed.
     */
    private int movesLeft;

    LeaderBalancer(NodeId self) {
        this.self = self;
    }

    /** {@code voters} must hold only the voters that are up and healthy. */
    void rebalance(Collection<ManagedGroup> managedGroups, SortedSet<NodeId> voters) {
        var groups = new TreeSet<GroupId>();
        managedGroups.forEach(managed -> groups.add(managed.group));
        if (!groupsBefore.containsAll(groups) || !votersBefore.containsAll(voters))
            movesLeft = 2 * managedGroups.size();
        groupsBefore = groups;
        votersBefore = voters;
        if (movesLeft == 0 || managedGroups.stream().anyMatch(ManagedGroup::hasOpenRequest)) return;
        List<NodeId> leaders = new ArrayList<>();
        managedGroups.forEach(managed -> managed.engine.view().leader().ifPresent(leaders::add));
        if (leaders.size() < managedGroups.size()) return;
        Optional<LeaderDistribution.Move> move = LeaderDistribution.next(voters, leaders);
        if (move.isEmpty()) movesLeft = 0;
        else if (move.get().from().equals(self)) transferOne(managedGroups, move.get().to());
    }

    private void transferOne(Collection<ManagedGroup> managedGroups, NodeId to) {
        for (ManagedGroup managed : managedGroups) {
            if (managed.group.isFirst() || !managed.isIdleLeader() || !managed.mayTransferTo(to))
                continue;
            movesLeft--;
            managed.transferLeadership(to);
            return;
        }
    }
}
