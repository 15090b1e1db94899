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
     * The group has voted yes, and holds the part's locks.
     *
     * @param writers see {@link Command.MultiTxn#writersBeside}
     * @param reserved how much the part will add to each keyspace
     * @param resultBytes the approximate size of its results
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

        /** The revision recorded if recovery from a lost majority has lost the group's part. */
        public static final long LOST = Long.MAX_VALUE;
    }
}
