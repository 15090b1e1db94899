package io.quorate.core.paxos.synod;

import io.quorate.core.NodeId;

import java.util.Optional;
import java.util.SortedSet;

/**
 * One attempt of one proposer to get values chosen. Ballots are ordered by round alone. An acceptor
 * promises each round to only one proposer, and phase 1 needs at least a majority. So only one
 * proposer can win a round, and a round proposes at most one value for each slot.
 *
 * @param proposer empty if an acceptor has restarted and does not know to whom it promised the
 *     round. The acceptor then refuses all proposers in that round
 */
public record Ballot(long round, Optional<NodeId> proposer) {

    public Ballot(long round, NodeId proposer) {
        this(round, Optional.of(proposer));
    }

    /**
     * A member's first ballot above a round. The members use disjoint round numbers, so two
     * competing proposers never have the same round. Equal rounds would still be safe.
     */
    public static Ballot after(long round, NodeId member, SortedSet<NodeId> members) {
        long lowest = Math.max(round, NoOpFiller.ORIGIN) + 1;
        int rank = members.headSet(member).size();
        return new Ballot(lowest + Math.floorMod(rank - lowest, members.size()), member);
    }
}
