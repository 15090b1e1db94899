package io.quorate.replica.txn;

import io.quorate.core.command.TxnId;
import io.quorate.core.engine.GroupId;

import java.util.List;

/**
 * An incomplete cross-group transaction, as one node sees it.
 *
 * @param groups the participating groups, in ascending order
 * @param waitsFor the groups that must take the next step
 * @param ageNanos how long this node has known the transaction
 */
public record TxnStatus(
        TxnId id, Stage stage, List<GroupId> groups, List<GroupId> waitsFor, long ageNanos) {

    public enum Stage {
        /** The participating groups are voting. */
        PREPARING,
        /** The transaction is committed, but some groups have not applied it yet. */
        COMMITTING,
        /** The transaction is aborted, but some groups have not released its locks yet. */
        ABORTING
    }
}
