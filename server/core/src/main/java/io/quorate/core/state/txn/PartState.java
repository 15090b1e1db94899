package io.quorate.core.state.txn;

import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.TxnPart;
import io.quorate.core.command.Usage;
import io.quorate.core.engine.GroupId;

import java.util.List;
import java.util.SortedMap;

/** How far one group has come with its part (its operations) of a two-phase commit. */
public sealed interface PartState {

    /**
     * The group has voted yes, and holds the locks for its part of the transaction.
     *
     * @param writers the other groups in which the transaction writes; see {@link
     *     Command.MultiTxn#writersBeside}
     * @param reserved how much the part will add to each keyspace's usage
     * @param resultBytes the approximate size of the part's results
     */
    record Prepared(
            TxnPart part,
            List<GroupId> writers,
            SortedMap<Integer, Usage> reserved,
            int resultBytes)
            implements PartState {}

    /** The group has voted no. The response tells the caller why. */
    record Refused(Outcome response) implements PartState {}

    /**
     * The group has applied its share of the transaction. The results may be large, so they are
     * kept only in the stored row.
     */
    record Finished(long revision) implements PartState {

        /** Stands in for the revision if a forced recovery lost the group's prepared writes. */
        public static final long LOST = Long.MAX_VALUE;
    }
}
