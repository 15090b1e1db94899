package io.quorate.core.vote;

import io.quorate.core.engine.Members;
import io.quorate.core.engine.Membership;

/** Determines which sets of nodes form a quorum under a replicated membership. */
public final class Quorums {

    private Quorums() {}

    /**
     * A majority of the voters, unless the members name a smaller write quorum. While a change is
     * joint, "agreement (for elections and entry commitment) requires separate majorities from both
     * the old and new configurations" (section 6).
     */
    public static Membership of(Members members) {
        if (isFlexible(members)) {
            return new FlexibleMembership(
                    members.voters(), members.learners(), members.writeQuorum());
        }
        if (!members.isJoint()) {
            return new MajorityMembership(members.voters(), members.learners());
        }
        return new JointMembership(members.voters(), members.nextVoters(), members.learners());
    }

    /** Whether the write quorum is less than a majority. */
    public static boolean isFlexible(Members members) {
        return members.writeQuorum() != Members.MAJORITY
                && !members.isJoint()
                && members.writeQuorum() < MajorityMembership.majority(members.voters().size());
    }
}
