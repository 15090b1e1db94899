package io.quorate.replica.txn;

import io.quorate.core.command.OpenTxns;
import io.quorate.core.command.Termination;
import io.quorate.core.command.TxnId;
import io.quorate.core.engine.GroupId;

import java.util.Optional;
import java.util.SortedMap;

/**
 * A copy of one group's state for another group, the reader. It is whole as of one applied index.
 * Only so does the absence of a transaction mean anything.
 *
 * @param votes the group's votes on the reader's transactions, by their numbers
 * @param released the reader's transactions that the group knows to be closed
 * @param open the group's own transactions that the reader must still remember
 */
public record TxnView(
        long index,
        int clusterVersion,
        long rightsVersion,
        SortedMap<Long, Vote> votes,
        OpenTxns released,
        OpenTxns open,
        SortedMap<GroupId, Termination> terminations)
        implements TxnState {

    @Override
    public int generation() {
        return TxnId.generationOf(open.through());
    }

    @Override
    public Optional<Vote> vote(TxnId id) {
        return Optional.ofNullable(votes.get(id.number()));
    }

    @Override
    public boolean hasReleased(TxnId id) {
        return released.isClosed(id.number());
    }

    @Override
    public boolean hasClosed(TxnId id) {
        return open.isClosed(id.number());
    }
}
