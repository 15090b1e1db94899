package io.quorate.core.engine;

import io.quorate.core.NodeId;

import java.util.Optional;

/** Why an engine refused a request. A refused request has no effect, now or later. */
public sealed interface Refusal {

    /** This node is not the leader. The leader is given if this node knows it. */
    record NotLeader(Optional<NodeId> leader) implements Refusal {}

    /** The engine has reached its limit on pending proposals or reads. */
    record Overloaded() implements Refusal {}

    /** An earlier membership change or transfer of leadership is still under way. */
    record ChangeInProgress() implements Refusal {}

    /** The leader has committed no entry of its own yet, so it may not change the membership. */
    record LeadershipNotBegun() implements Refusal {}

    /** This node is transferring leadership. The next leader will take new requests. */
    record TransferInProgress(NodeId to) implements Refusal {}

    /** The membership change is invalid. {@code node} is the member at fault, if just one is. */
    record InvalidChange(Problem problem, Optional<NodeId> node) implements Refusal {

        public enum Problem {
            NOT_A_MEMBER,
            ALREADY_A_MEMBER,
            ALREADY_A_VOTER,
            NOT_A_VOTER,
            VOTER_AND_LEARNER,
            ID_WAS_REMOVED,
            ADDRESS_IS_TAKEN,
            BAD_ADDRESS,
            NO_VOTER_LEFT,
            TOO_MANY_MEMBERS,
            BAD_WRITE_QUORUM,
            QUORUMS_ARE_FIXED,
            CHANGES_NOTHING
        }
    }

    /** Too few of the remaining voters are up to commit anything after the membership change. */
    record WouldLoseQuorum() implements Refusal {}

    /** The leadership transfer did not complete in time, or found no target. */
    record TransferFailed(Optional<NodeId> leader) implements Refusal {}

    /** A read index could not be confirmed, because leadership changed. */
    record NotConfirmed() implements Refusal {}
}
