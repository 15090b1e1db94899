package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.AccountCodec;
import io.quorate.core.access.AccountEditor;
import io.quorate.core.access.AccountRefusal;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Privileges;
import io.quorate.core.command.ClusterVersion;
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
 * The users and roles in group 1, or another group's copy of them. They are stored in one row of
 * META, once users are in use.
 */
public final class AccountTable implements StateTable {

    public static final Bytes KEY = Bytes.utf8("u");

    /** The cost of checking one grant, in equivalent bytes of rows. */
    private static final int GRANT_COST_BYTES = 2;

    /** The cost of indexing one grant, in equivalent bytes of rows. */
    private static final int INDEX_COST_BYTES = 64;

    private final IncrementalDigest digest;
    private final KeyspaceTable keyspaces;
    private final BatchCost cost;
    private Accounts committed;
    private Accounts pending;
    private boolean isChanged;

    /** The last answer of {@link #privileges}, with its index of grants. */
    private Optional<Privileges> lastUser = Optional.empty();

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

    public Outcome change(AccountChange change, int clusterVersion, LongSupplier nextRevision) {
        endBatch();
        var editor = new AccountEditor(pending, keyspaces::isLive);
        if (clusterVersion >= ClusterVersion.WITH_ETCD_USERS) editor.allowRemovalOfRoot();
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
     * Marks this group's copy of the accounts as outdated, so that any new copy replaces it; it
     * stays in use until then. After recovery from a lost majority, group 1 may lack changes that
     * the copy has, and will reuse their revisions.
     */
    public void expireCopy() {
        if (pending.version() > 0) set(pending.withoutVersion());
    }

    /** Skips user ids after a promotion, which may have lost users whose ids must not be reused. */
    public void beginEpoch() {
        if (pending.version() > 0) set(pending.restored());
    }

    /**
     * A caller's privileges under the accounts of {@link #now}. Their grants count toward the
     * batch's cost.
     */
    public Optional<Privileges> privileges(Caller caller) {
        boolean isKnown = lastUser.isPresent() && lastUser.get().user().caller().equals(caller);
        if (!isKnown) lastUser = pending.privileges(caller);
        if (lastUser.isPresent())
            cost.countWork(
                    lastUser.get().grants() * (isKnown ? GRANT_COST_BYTES : INDEX_COST_BYTES));
        return lastUser;
    }

    private Outcome set(Accounts next) {
        pending = next;
        isChanged = true;
        lastUser = Optional.empty();
        return new Outcome.Nothing();
    }

    /**
     * Ends the apply batch at a permission change, so that watches that lost their permission are
     * canceled before they see later events.
     */
    private void endBatch() {
        cost.countRow(Limits.APPLY_WORK_BYTES_MAX);
    }

    @Override
    public void begin() {
        if (isChanged) lastUser = Optional.empty();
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
