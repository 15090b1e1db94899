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

/** The users and roles. Group 1 holds the original, and other groups hold copies. */
public final class AccountTable extends SingleRowTable<Accounts> {

    public static final Bytes KEY = Bytes.utf8("u");

    /** Checking one grant counts as this many bytes toward the size limit of an apply batch. */
    private static final int GRANT_COST_BYTES = 2;

    /** Indexing one grant counts as this many bytes toward the size limit of an apply batch. */
    private static final int INDEX_COST_BYTES = 64;

    private final KeyspaceTable keyspaces;
    private final BatchCost cost;

    /** Caches the last caller's privileges, because building the index of grants is expensive. */
    private Optional<Privileges> lastUser = Optional.empty();

    public AccountTable(
            Store store, IncrementalDigest digest, KeyspaceTable keyspaces, BatchCost cost) {
        super(store, digest, KEY, AccountCodec::decode, AccountCodec::encode, Accounts.NONE);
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
     * Sets the version of this group's copy of the users and roles to 0, so that any new copy
     * replaces it. The old copy stays in use until then. This is needed after recovery from a lost
     * majority. Group 1, which holds the original, may have lost its latest changes. It then reuses
     * their version numbers, so a new copy could look older than this one.
     */
    public void expireCopy() {
        if (now().version() > 0) replace(now().withoutVersion());
    }

    /**
     * Called after a disaster failover, which may have lost recently created users. Skips some user
     * ids, so that the lost users' ids are not reused. Also invalidates all tokens.
     */
    public void beginEpoch() {
        if (now().version() > 0) replace(now().restored());
    }

    /** A caller's current privileges. Adds the work of checking them to the apply batch's cost. */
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
}
