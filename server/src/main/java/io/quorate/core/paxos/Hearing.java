package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.paxos.PaxosMessage.Accept;
import io.quorate.core.paxos.PaxosMessage.Poll;
import io.quorate.core.paxos.PaxosMessage.PollReply;
import io.quorate.core.paxos.PaxosMessage.Prepare;
import io.quorate.core.paxos.PaxosMessage.Promise;
import io.quorate.core.paxos.PaxosMessage.Refused;

import java.util.List;

/** Handles the Poll, Prepare and Accept messages of other proposers. */
record Hearing(Roles roles, Proposer proposer, Following following) {

    /** The largest chunk of a promise. */
    private static final int PIECE_BYTES_MAX = 64 << 10;

    void receive(NodeId from, Poll poll) {
        proposer.polledBy(from);
        boolean isWilling = !roles.mending().isUnderWay() && !isLoyalAgainst(from);
        roles.seat()
                .send(
                        from,
                        new PollReply(
                                poll.attempt(),
                                isWilling,
                                promised().round(),
                                roles.learner().learned()));
    }

    /** Phase 1b. */
    void receive(NodeId from, Prepare prepare) {
        var ballot = new Ballot(prepare.round(), from);
        if (!Synod.mayPromise(promised(), ballot)) {
            refuse(from, ballot);
            return;
        }
        if (roles.mending().isUnderWay()) return;
        // A leadership transfer ends the lease of its own ballot, and not that of a later one.
        boolean isHeir = prepare.inherits() > 0 && prepare.inherits() >= promised().round();
        if (!ballot.equals(promised()) && !isHeir && isLoyalAgainst(from)) return;
        join(ballot);
        roles.storage().sendOnceDurable(from, piece(prepare));
    }

    /** Phase 2b. To accept in a ballot is to promise it too. */
    void receive(NodeId from, Accept accept) {
        var ballot = new Ballot(accept.round(), from);
        if (!Synod.mayAccept(promised(), ballot)) {
            refuse(from, ballot);
            return;
        }
        join(ballot);
        proposer.handOver.leaderKnown(from);
        following.receive(from, accept);
    }

    private void join(Ballot ballot) {
        proposer.standBack("another node has a higher ballot");
        if (!ballot.equals(promised())) following.forgetLeader();
        roles.acceptor().promise(ballot);
    }

    private Promise piece(Prepare prepare) {
        SlotWindow open = roles.acceptor().open;
        int bytesMax =
                Math.clamp(roles.seat().bounds.messageBytesMax(), Run.BYTES, PIECE_BYTES_MAX);
        List<Run> runs = open.runs(prepare.from(), bytesMax / Run.BYTES);
        boolean hasMore = !runs.isEmpty() && runs.getLast().slots().last() < open.last();
        return new Promise(
                prepare.round(), prepare.from(), roles.learner().learned(), runs, hasMore);
    }

    private boolean isLoyalAgainst(NodeId other) {
        return proposer.isInPhase2() || roles.loyalty().ignores(other);
    }

    private void refuse(NodeId to, Ballot ballot) {
        roles.seat().send(to, new Refused(ballot.round(), promised().round()));
    }

    private Ballot promised() {
        return roles.acceptor().promised();
    }
}
