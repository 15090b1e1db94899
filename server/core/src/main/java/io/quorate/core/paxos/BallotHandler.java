package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.paxos.message.PaxosMessage.Accept;
import io.quorate.core.paxos.message.PaxosMessage.Poll;
import io.quorate.core.paxos.message.PaxosMessage.PollReply;
import io.quorate.core.paxos.message.PaxosMessage.Prepare;
import io.quorate.core.paxos.message.PaxosMessage.Promise;
import io.quorate.core.paxos.message.PaxosMessage.Refused;
import io.quorate.core.paxos.slot.SlotWindow;
import io.quorate.core.paxos.slot.VoteRun;
import io.quorate.core.paxos.synod.Ballot;
import io.quorate.core.paxos.synod.Synod;

import java.util.List;

/** Handles the pre-votes (Poll), Prepares and Accepts that other proposers send. */
record BallotHandler(Roles roles, Proposer proposer, Follower follower) {

    /** The size limit of one Promise message. A larger promise is sent in chunks. */
    private static final int CHUNK_BYTES_MAX = 64 << 10;

    void receive(NodeId from, Poll poll) {
        proposer.polledBy(from);
        boolean isWilling = !roles.repair().isUnderWay() && !isStickyAgainst(from);
        long learned = roles.learner().learned();
        var reply = new PollReply(poll.attempt(), isWilling, promised().round(), learned);
        roles.context().send(from, reply);
    }

    /** Phase 1b: promises the ballot and reports this node's votes, if allowed. */
    void receive(NodeId from, Prepare prepare) {
        var ballot = new Ballot(prepare.round(), from);
        if (!Synod.mayPromise(promised(), ballot)) {
            refuse(from, ballot);
            return;
        }
        if (roles.repair().isUnderWay()) return;
        // The target of a leadership transfer may ignore the old leader's lease. It may not if this
        // node has already promised a ballot later than the old leader's.
        boolean isTransferee =
                prepare.transferRound() > 0 && prepare.transferRound() >= promised().round();
        if (!ballot.equals(promised()) && !isTransferee && isStickyAgainst(from)) return;
        join(ballot);
        roles.storage().sendOnceDurable(from, promiseChunk(prepare));
    }

    /** Phase 2b: accepts the values, if allowed. Accepting a ballot also promises it. */
    void receive(NodeId from, Accept accept) {
        var ballot = new Ballot(accept.round(), from);
        if (!Synod.mayAccept(promised(), ballot)) {
            refuse(from, ballot);
            return;
        }
        join(ballot);
        proposer.transfer.leaderKnown(from);
        follower.receive(from, accept);
    }

    private void join(Ballot ballot) {
        proposer.abandonBallot("another node has a higher ballot");
        if (!ballot.equals(promised())) follower.clearLeader();
        roles.acceptor().promise(ballot);
    }

    private Promise promiseChunk(Prepare prepare) {
        SlotWindow open = roles.acceptor().open;
        int bytesMax =
                Math.clamp(
                        roles.context().bounds.messageBytesMax(), VoteRun.BYTES, CHUNK_BYTES_MAX);
        List<VoteRun> runs = open.runs(prepare.from(), bytesMax / VoteRun.BYTES);
        boolean hasMore = !runs.isEmpty() && runs.getLast().slots().last() < open.last();
        return new Promise(
                prepare.round(), prepare.from(), roles.learner().learned(), runs, hasMore);
    }

    private boolean isStickyAgainst(NodeId other) {
        return proposer.isInPhase2() || roles.stickiness().ignores(other);
    }

    private void refuse(NodeId to, Ballot ballot) {
        roles.context().send(to, new Refused(ballot.round(), promised().round()));
    }

    private Ballot promised() {
        return roles.acceptor().promised();
    }
}
