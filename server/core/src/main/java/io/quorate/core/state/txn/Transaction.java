package io.quorate.core.state.txn;

import io.quorate.core.access.Caller;
import io.quorate.core.command.Command;
import io.quorate.core.command.Decision;
import io.quorate.core.command.TxnId;
import io.quorate.core.command.TxnPart;
import io.quorate.core.engine.GroupId;

import java.util.List;
import java.util.Optional;

/**
 * The coordinator's record of a cross-group transaction, kept until the transaction is closed.
 *
 * @param rightsVersion the version of the users and roles that authorized the coordinator's part.
 *     No other group checks its part against an older version
 * @param client the id of the exactly-once client that sent the transaction; 0 if none
 * @param bytes the size of this record's row in the store
 */
public record Transaction(
        TxnId id,
        Command.MultiTxn txn,
        Caller caller,
        long rightsVersion,
        long client,
        long sequence,
        int bytes,
        Optional<Decision> decision) {

    Transaction with(Decision made) {
        return new Transaction(
                id, txn, caller, rightsVersion, client, sequence, bytes, Optional.of(made));
    }

    public boolean isCommitted() {
        return decision.isPresent() && decision.get() instanceof Decision.Commit;
    }

    public boolean isAborted() {
        return decision.isPresent() && decision.get() instanceof Decision.Abort;
    }

    /** The operations that each group other than the coordinator executes. */
    public List<TxnPart> participants() {
        return txn.parts().subList(1, txn.parts().size());
    }

    public boolean hasPartIn(GroupId group) {
        return txn.parts().stream().anyMatch(part -> part.group().equals(group));
    }
}
