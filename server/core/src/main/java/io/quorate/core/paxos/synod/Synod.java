package io.quorate.core.paxos.synod;

import io.quorate.core.NodeId;
import io.quorate.core.vote.Quorums;
import io.quorate.core.vote.Quorums.Purpose;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Single-decree Paxos: the rules for one slot (Lamport, "Paxos Made Simple", section 2.2). */
public final class Synod {

    private Synod() {}

    /** Phase 1b: an acceptor promises only a higher ballot. It may repeat its promise. */
    public static boolean mayPromise(Ballot promised, Ballot asked) {
        return asked.round() > promised.round() || asked.equals(promised);
    }

    /** Phase 2b: an acceptor accepts unless it promised not to, even if it missed phase 1. */
    public static boolean mayAccept(Ballot promised, Ballot asked) {
        return mayPromise(promised, asked);
    }

    /**
     * Phase 2a: the proposer must propose the value of the highest-ballot vote that a quorum has
     * reported, even if only one acceptor has it. Empty if it may propose any value.
     */
    public static Optional<Vote> mustPropose(List<Vote> reported) {
        return reported.stream().max(Comparator.comparingLong(Vote::round));
    }

    /** A value is chosen when a quorum has accepted it in one and the same ballot. */
    public static boolean isChosen(Quorums quorums, Set<NodeId> acceptedInOneBallot) {
        return quorums.isQuorum(Purpose.COMMIT, acceptedInOneBallot);
    }
}
