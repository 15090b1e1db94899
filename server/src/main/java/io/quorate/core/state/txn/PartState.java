package io.quorate.core.state.txn;

import io.quorate.core.command.Outcome;
import io.quorate.core.command.TxnPart;
import io.quorate.core.command.Usage;
import io.quorate.core.engine.GroupId;

import java.util.List;
import java.util.SortedMap;

/** The two-phase commit state of one group's part of a transaction. */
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

    /**
     * The group has voted no.
     *
     * @param response tells the caller why
     */
    record Refused(Outcome response) implements PartState {}

    /** The part was applied. Its results may be large, so they are kept only in its stored row. */
    record Finished(long revision) implements PartState {

        /** The placeholder revision of a part that was lost in a sole-survivor recovery. */
        public static final long LOST = Long.MAX_VALUE;
    }
}
