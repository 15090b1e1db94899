package io.quorate.core.vote;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Membership;
import io.quorate.core.engine.Membership.Purpose;

import java.util.Set;
import java.util.SortedSet;

/**
 * A membership whose write quorum is less than a majority. Only election and write quorums have to
 * intersect (Howard, Malkhi and Spiegelman, "Flexible Paxos"), so an election then needs more than
 * a majority.
 */
final class FlexibleMembership implements Membership {

    private final MajorityMembership majority;
    private final Set<NodeId> voters;
    private final int writeQuorum;

    /**
     * @param writeQuorum less than a majority of the voters
     */
    FlexibleMembership(Set<NodeId> voters, Set<NodeId> learners, int writeQuorum) {
        this.majority = new MajorityMembership(voters, learners);
        this.voters = voters;
        this.writeQuorum = writeQuorum;
    }

    @Override
    public SortedSet<NodeId> members() {
        return majority.members();
    }

    @Override
    public boolean isVoter(NodeId node) {
        return majority.isVoter(node);
    }

    @Override
    public boolean isLearner(NodeId node) {
        return majority.isLearner(node);
    }

    @Override
    public boolean isQuorum(Purpose purpose, Set<NodeId> nodes) {
        int needed =
                switch (purpose) {
                    case COMMIT, READ -> writeQuorum;
                    case ELECT -> voters.size() - writeQuorum + 1;
                };
        return voters.stream().filter(nodes::contains).count() >= needed;
    }
}
