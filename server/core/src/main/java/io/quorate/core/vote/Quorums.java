package io.quorate.core.vote;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;

import java.util.Set;
import java.util.SortedSet;

/**
 * Decides which sets of nodes form a quorum under one membership. Usually that is any majority of
 * the voters; joint consensus and small write quorums are the exceptions. Learners never count, so
 * a membership without voters has no quorum.
 */
public final class Quorums {

    /** What a quorum is for. A smaller commit quorum requires a larger election quorum. */
    public enum Purpose {
        ELECT,
        COMMIT,
        READ
    }

    private final SortedSet<NodeId> members;
    private final SortedSet<NodeId> voters;
    private final SortedSet<NodeId> nextVoters;
    private final SortedSet<NodeId> learners;
    private final boolean isJoint;
    private final int writeQuorum;

    private Quorums(Members membership) {
        members = membership.ids();
        voters = membership.voters();
        nextVoters = membership.nextVoters();
        learners = membership.learners();
        isJoint = membership.isJoint();
        writeQuorum = isFlexible(membership) ? membership.writeQuorum() : Members.MAJORITY;
    }

    public static Quorums of(Members membership) {
        return new Quorums(membership);
    }

    /** Whether the write quorum is less than a majority. */
    public static boolean isFlexible(Members members) {
        return members.writeQuorum() != Members.MAJORITY
                && !members.isJoint()
                && members.writeQuorum() < majority(members.voters().size());
    }

    /** The ids of all voters and learners. */
    public SortedSet<NodeId> members() {
        return members;
    }

    public boolean isVoter(NodeId node) {
        return voters.contains(node) || (isJoint && nextVoters.contains(node));
    }

    public boolean isLearner(NodeId node) {
        return learners.contains(node);
    }

    /**
     * Whether the voters among these nodes form a quorum. Joint consensus "requires separate
     * majorities from both the old and new configurations" (Raft, section 6). With a write quorum
     * below a majority, an election needs enough voters to overlap every write quorum (Howard,
     * Malkhi and Spiegelman, "Flexible Paxos").
     */
    public boolean isQuorum(Purpose purpose, Set<NodeId> nodes) {
        if (isJoint) return isMajority(voters, nodes) && isMajority(nextVoters, nodes);
        if (writeQuorum == Members.MAJORITY) return isMajority(voters, nodes);
        return switch (purpose) {
            case COMMIT, READ -> countPresent(voters, nodes) >= writeQuorum;
            case ELECT -> countPresent(voters, nodes) > voters.size() - writeQuorum;
        };
    }

    private static boolean isMajority(Set<NodeId> voters, Set<NodeId> nodes) {
        return countPresent(voters, nodes) >= majority(voters.size());
    }

    private static int countPresent(Set<NodeId> voters, Set<NodeId> nodes) {
        int present = 0;
        for (NodeId voter : voters) {
            if (nodes.contains(voter)) present++;
        }
        return present;
    }

    private static int majority(int voters) {
        return voters / 2 + 1;
    }
}
