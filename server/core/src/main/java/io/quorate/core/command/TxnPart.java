package io.quorate.core.command;

import io.quorate.core.engine.GroupId;

import java.util.stream.Stream;

/**
 * One group's part of a cross-group transaction (two-phase commit). The part has no failure branch,
 * no nested transaction, and no put with a lease or a time to live.
 */
public record TxnPart(GroupId group, Command.Txn txn) {

    /** Whether this part has a put or a delete. */
    public boolean writes() {
        return txn.success().stream().anyMatch(Command.Change.class::isInstance);
    }

    /** The keys of this part's compares and operations. */
    public Stream<Keys> keys() {
        return RequiredPermissions.keys(txn);
    }
}
