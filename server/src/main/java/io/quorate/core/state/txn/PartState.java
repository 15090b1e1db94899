package io.quorate.core.state.txn;

import io.quorate.core.command.Outcome;
import io.quorate.core.command.TxnPart;
import io.quorate.core.command.Usage;
import io.quorate.core.engine.GroupId;

import java.util.List;
import java.util.SortedMap;

/** How far a group has come with its part of a transaction. */
public sealed interface PartState {

    /**
     * The group has voted yes, and holds the part's locks.
     *
     * @param writers see {@link Command.MultiTxn#writersBeside}
     * @param reserved by keyspace: how much the part will add
     * @param resultBytes about how large its results are
     */
    record Prepared(
            TxnPart part,
            List<GroupId> writers,
            SortedMap<Integer, Usage> reserved,
            int resultBytes)
            implements PartState {}

    /**
     * The group has voted no.
     *
     * @param response tells the caller why
     */
    record Refused(Outcome response) implements PartState {}

    /** The part is done. Only its row has the results, which may be large. */
    record Finished(long revision) implements PartState {

        /** In place of the revision of a part that a sole survivor has lost. */
        public static final long LOST = Long.MAX_VALUE;
    }
}
