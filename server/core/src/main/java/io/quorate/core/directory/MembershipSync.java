package io.quorate.core.directory;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.TargetMembership;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Computes the membership changes that keep a consensus group in sync with the cluster's member
 * list, which group 1 stores. The group's leader may have a stale copy of that list. So the leader
 * takes only steps that the cluster never reverses: it adds a node, or removes a node that the list
 * marks as removed. A node that is merely absent from the list stays.
 *
 * <p>Only a switchover (a planned move of the votes to another site) demotes voters. Switchovers
 * are numbered, and the group logs each number. It takes no voters from a copy of the list that is
 * older than its last switchover. A stale copy may still bring back a node's old address. That is
 * harmless, because connections use the addresses stored in group 1.
 */
public final class MembershipSync {

    private MembershipSync() {}

    /**
     * The changes that would bring a group's membership closer to the cluster's, the best first;
     * none if they match. The consensus engine may refuse one and accept a later one: a group with
     * dead voters may have to remove them before it can add anybody.
     *
     * @param cluster the cluster's membership, as committed in group 1
     */
    public static List<MembershipChange> steps(Members group, Members cluster) {
        TargetMembership target = group.target();
        var added = new TreeMap<NodeId, String>();
        var voters = new TreeSet<NodeId>();
        var moved = new TreeMap<NodeId, String>();
        for (Member node : cluster.members()) {
            NodeId id = node.id();
            Optional<Member> known = group.find(id);
            if (known.isEmpty() && !group.isRemoved(id)) added.put(id, node.address());
            if (hasVote(node, cluster)) voters.add(id);
            if (known.isPresent() && !known.get().address().equals(node.address()))
                moved.put(id, node.address());
        }
        var removed = new TreeSet<>(target.ids());
        removed.retainAll(cluster.removed());
        return Stream.<MembershipChange>of(
                        new MembershipChange.AddLearners(added),
                        votes(voters, group, cluster),
                        new MembershipChange.Remove(removed),
                        new MembershipChange.Readdress(moved))
                .filter(change -> change.from(group) instanceof MembershipChange.Result.Valid)
                .toList();
    }

    private static MembershipChange votes(
            SortedSet<NodeId> voters, Members group, Members cluster) {
        boolean hasSwitched = cluster.isJoint() || cluster.voters().equals(cluster.nextVoters());
        if (cluster.switchovers() > group.switchovers() && hasSwitched)
            return new MembershipChange.Switchover(voters, cluster.switchovers());
        var promoted = new TreeSet<>(group.target().learners().keySet());
        promoted.retainAll(cluster.switchovers() == group.switchovers() ? voters : List.of());
        return new MembershipChange.Promote(promoted);
    }

    /**
     * Whether a node should be a voter in the group. A new node is not, while it is still catching
     * up in group 1. If such a node voted here, then failed, and the operator canceled its
     * addition, this group could lose its majority.
     */
    private static boolean hasVote(Member node, Members cluster) {
        return node.next() == Member.Suffrage.VOTER && !cluster.learners().contains(node.id());
    }

    /** Whether a group has committed the same voters and learners as the cluster has. */
    public static boolean isInSync(EngineStatus group, Members cluster) {
        return group.commitIndex() >= group.membersIndex()
                && hasMembersOf(group.members(), cluster);
    }

    /** Whether a group's latest membership, even if uncommitted, matches the cluster's. */
    public static boolean hasMembersOf(Members members, Members cluster) {
        return !members.isChanging()
                && members.ids().equals(cluster.ids())
                && members.voters().equals(cluster.voters());
    }
}
