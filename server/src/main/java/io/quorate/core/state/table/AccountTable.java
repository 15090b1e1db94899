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
import io.quorate.core.store.Store;

import java.util.Optional;
import java.util.function.LongSupplier;

/** The users and roles in group 1, or another group's copy of them. */
public final class AccountTable extends SingleRowTable<Accounts> {

    public static final Bytes KEY = Bytes.utf8("u");

    /** The cost of checking one grant, in bytes, toward the size limit of an apply batch. */
    private static final int GRANT_COST_BYTES = 2;

    /** The bytes that indexing one permission counts toward the work limit of an apply batch. */
    private static final int INDEX_COST_BYTES = 64;

    private final KeyspaceTable keyspaces;
    private final BatchCost cost;

    /** The privileges of the last caller, kept because indexing their grants is expensive. */
    private Optional<Privileges> lastUser = Optional.empty();

    public AccountTable(
            Store store, IncrementalDigest digest, KeyspaceTable keyspaces, BatchCost cost) {
        super(digest, KEY, store.meta(KEY).map(AccountCodec::decode).orElse(Accounts.NONE));
        this.keyspaces = keyspaces;
        this.cost = cost;
    }

    public Outcome change(AccountChange change, int clusterVersion, LongSupplier nextRevision) {
        endBatch();
        var editor = new AccountEditor(now(), keyspaces::isLive);
        if (clusterVersion >= ClusterVersion.WITH_ETCD_USERS) editor.allowRemovalOfRoot();
        Optional<AccountRefusal> refusal = editor.apply(change);
        if (refusal.isPresent())
            return new Outcome.Refused(new Rejection.AccountsUnchanged(refusal.get()));
        boolean isOfRights = !(change instanceof AccountChange.AddSigningKey);
        return replace(editor.result(isOfRights ? nextRevision.getAsLong() : now().version()));
    }

    public Outcome copy(Accounts copy) {
        endBatch();
        return copy.version() > now().version() ? replace(copy) : new Outcome.Nothing();
    }

    /**
     * Marks this group's copy of the accounts as outdated, so that any new copy replaces it; it
     * stays in use until then. After recovery from a lost majority, group 1 may lack changes that
     * the copy has, and will reuse their revisions.
     */
    public void expireCopy() {
        if (now().version() > 0) replace(now().withoutVersion());
    }

    /**
     * Called after a disaster failover, which may have lost recently created users. Skips ahead in
     * the user ids so that theirs are not reused, and invalidates all tokens.
     */
    public void beginEpoch() {
        if (now().version() > 0) replace(now().restored());
    }

    /** A caller's current privileges. Checking their grants counts toward the batch's cost. */
    public Optional<Privileges> privileges(Caller caller) {
        boolean isKnown = lastUser.isPresent() && lastUser.get().user().caller().equals(caller);
        if (!isKnown) lastUser = now().privileges(caller);
        if (lastUser.isPresent())
            cost.countWork(
                    lastUser.get().grants() * (isKnown ? GRANT_COST_BYTES : INDEX_COST_BYTES));
        return lastUser;
    }

    private Outcome replace(Accounts next) {
        set(next);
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
        if (isChanged()) lastUser = Optional.empty();
        super.begin();
    }

    @Override
    Bytes encode(Accounts accounts) {
        return AccountCodec.encode(accounts);
    }
}
