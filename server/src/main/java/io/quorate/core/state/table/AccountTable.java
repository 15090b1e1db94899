package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.AccountCodec;
import io.quorate.core.access.AccountEditor;
import io.quorate.core.access.AccountRefusal;
import io.quorate.core.access.Accounts;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.BatchCost;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The users and roles in group 1, or another group's copy of them. They are one row of META, once
 * users were turned on.
 */
public final class AccountTable implements StateTable {

    public static final Bytes KEY = Bytes.utf8("u");

    private final IncrementalDigest digest;
    private final KeyspaceTable keyspaces;
    private final BatchCost cost;
    private Accounts committed;
    private Accounts pending;
    private boolean isChanged;

    public AccountTable(
            Store store, IncrementalDigest digest, KeyspaceTable keyspaces, BatchCost cost) {
        this.digest = digest;
        this.keyspaces = keyspaces;
        this.cost = cost;
        committed =
                store.get(ColumnFamily.META, KEY).map(AccountCodec::decode).orElse(Accounts.NONE);
        begin();
    }

    /** The accounts after the last batch. */
    public Accounts committed() {
        return committed;
    }

    /** The accounts after the earlier entries of this batch. */
    public Accounts now() {
        return pending;
    }

    public Outcome change(AccountChange change, LongSupplier nextRevision) {
        endBatch();
        var editor = new AccountEditor(pending, keyspaces::isLive);
        Optional<AccountRefusal> refusal = editor.apply(change);
        if (refusal.isPresent())
            return new Outcome.Refused(new Rejection.AccountsUnchanged(refusal.get()));
        boolean isOfRights = !(change instanceof AccountChange.AddSigningKey);
        return set(editor.result(isOfRights ? nextRevision.getAsLong() : pending.version()));
    }

    public Outcome copy(Accounts copy) {
        endBatch();
        return copy.version() > pending.version() ? set(copy) : new Outcome.Nothing();
    }

    /**
     * Lets any copy replace this one, which judges until then. A sole survivor's group 1 may have
     * lost the changes that the copy has, and gives their revisions again.
     */
    public void expireCopy() {
        if (pending.version() > 0) set(pending.withoutVersion());
    }

    /** A promotion may have lost new users, whose numbers must not be given again. */
    public void beginEpoch() {
        if (pending.version() > 0) set(pending.restored());
    }

    private Outcome set(Accounts next) {
        pending = next;
        isChanged = true;
        return new Outcome.Nothing();
    }

    /** So all events of a batch come before its change of rights, and watches can end between. */
    private void endBatch() {
        cost.countRow(Limits.APPLY_WORK_BYTES_MAX);
    }

    @Override
    public void begin() {
        pending = committed;
        isChanged = false;
    }

    @Override
    public void write(StoreBatch batch) {
        if (isChanged) digest.put(batch, KEY, AccountCodec.encode(pending));
    }

    @Override
    public void commit() {
        committed = pending;
    }
}
