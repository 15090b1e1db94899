package io.quorate.replica.txn;

import io.quorate.core.command.TxnId;
import io.quorate.core.engine.GroupId;

import java.util.List;

/**
 * A transaction across groups that is not complete, as one node sees it.
 *
 * @param groups all that have a part, ascending
 * @param waitsFor the groups that have to take its next step
 * @param ageNanos for how long this node has known it
 */
public record TxnStatus(
        TxnId id, Stage stage, List<GroupId> groups, List<GroupId> waitsFor, long ageNanos) {

    /** How far it has come. */
    public enum Stage {
        /** The groups vote. */
        PREPARING,
        /** It is committed, and some groups have not done their parts yet. */
        COMMITTING,
        /** It is aborted, and some groups have not unlocked its keys yet. */
        ABORTING
    }
}
