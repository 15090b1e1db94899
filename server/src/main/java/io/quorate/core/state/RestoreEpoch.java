package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.access.AccountCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.LogId;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.mvcc.PurgePage;
import io.quorate.core.state.mvcc.PurgeRange;
import io.quorate.core.state.mvcc.PurgeRows;
import io.quorate.core.state.mvcc.PurgeScan;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.table.AccountTable;
import io.quorate.core.state.table.ClientRows;
import io.quorate.core.state.table.CorruptionCheckTable;
import io.quorate.core.state.table.DirectoryTable;
import io.quorate.core.state.table.InitialState;
import io.quorate.core.state.table.KeyspaceRows;
import io.quorate.core.state.table.RevisionJumps;
import io.quorate.core.state.txn.TxnRows;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.Optional;

/**
 * Begins a new epoch when a backup is restored, which turns the saved state into that of a new
 * cluster. The old cluster may have continued after the state was saved. It may have given out
 * revisions, numbers of keyspaces, and ids of clients and leases that the saved state does not
 * know, and their owners may now send requests to the new cluster. So all these numbers continue
 * far above those of the saved state, and on every member of the new cluster at the same place.
 *
 * <p>The new state has no members, no reports on states and no registered clients, because the
 * clients may have received responses that the saved table does not know. It has no open
 * transactions across groups: their prepared parts are dropped.
 */
public final class RestoreEpoch {

    /**
     * The least jump of revisions and indexes. At 100,000 writes a second, that is eleven days of
     * writes after the state was saved.
     */
    static final long JUMP_MIN = 100_000_000_000L;

    /**
     * The same or an older state may be restored again, when clients have already used the first
     * restored cluster. So each new cluster jumps by one of this many distances. Even after a
     * thousand restores, JSON can still represent the numbers exactly.
     */
    public static final int DISTANCES = 100;

    /** How far the numbers of keyspaces jump. They have only 31 bits. */
    static final int KEYSPACES_JUMP = 1_000_000;

    /** Keeps each batch small. */
    private static final int ROWS_PER_BATCH = 10_000;

    /** Fewer, because these rows contain keys. */
    private static final int HISTORY_ROWS_PER_BATCH = 500;

    private final Store store;
    private final IncrementalDigest digest;
    private final StoreBatch batch;
    private final long clusterId;
    private final long jump;

    /**
     * @param clusterId the new cluster's id, which is as good as random, and the same on all its
     *     members
     */
    RestoreEpoch(Store store, long clusterId) {
        this.clusterId = clusterId;
        this.jump = JUMP_MIN * (1 + Long.remainderUnsigned(clusterId, DISTANCES));
        this.store = store;
        this.digest = new IncrementalDigest(store);
        this.batch = store.batch();
    }

    /**
     * Begins the epoch.
     *
     * @return false if the store cannot take it; the epoch has then not begun, but registered
     *     clients may be gone
     */
    boolean begin() {
        return removeClientsAndTxns() && removeUnfinishedHistory() && write(this::beginRows);
    }

    /** What a {@link BulkDeletion} had copied when the state was saved. */
    private boolean removeUnfinishedHistory() {
        long revision = saved().revision() + 1;
        ChangeId first = ChangeId.first(revision);
        ChangeId end = ChangeId.first(revision + 1);
        try (StoreView view = store.view()) {
            PurgePage page = PurgeScan.page(view, first, end.revision(), HISTORY_ROWS_PER_BATCH);
            if (page.rows() == 0) return true;
            while (page.rows() > 0) {
                if (!remove(page)) return false;
                page = PurgeScan.page(view, page.next(), end.revision(), HISTORY_ROWS_PER_BATCH);
            }
        }
        return remove(new PurgeRange(first, end));
    }

    private boolean remove(PurgeRows rows) {
        return write(() -> rows.remove(batch));
    }

    private RowLayout.Applied saved() {
        return store.get(ColumnFamily.META, RowLayout.APPLIED_KEY)
                .map(RowLayout.Applied::decode)
                .orElse(RowLayout.Applied.NOTHING);
    }

    private boolean removeClientsAndTxns() {
        try (StoreView view = store.view()) {
            return delete(view, ClientRows.begin(), ClientRows.end())
                    && delete(view, ClientRows.outcomesBegin(), ClientRows.outcomesEnd())
                    && delete(view, TxnRows.BEGIN, TxnRows.END);
        }
    }

    private boolean delete(StoreView view, Bytes from, Bytes to) {
        try (StoreCursor rows = view.cursor(ColumnFamily.META, from, to)) {
            while (rows.isValid()) {
                if (!write(() -> deleteSome(rows))) return false;
            }
            return true;
        }
    }

    private void deleteSome(StoreCursor rows) {
        for (int i = 0; i < ROWS_PER_BATCH && rows.isValid(); i++, rows.next()) {
            digest.delete(batch, rows.key());
        }
    }

    private void beginRows() {
        new CorruptionCheckTable(store).clear(batch);
        digest.delete(batch, RowLayout.MEMBERS_KEY);
        long epoch =
                store.get(ColumnFamily.META, RowLayout.EPOCH_KEY).map(RowLayout::epoch).orElse(0L);
        digest.put(batch, RowLayout.EPOCH_KEY, RowLayout.epoch(epoch + 1));
        store.get(ColumnFamily.META, DirectoryTable.KEY)
                .map(row -> Directory.decode(row).restored(clusterId).encode())
                .ifPresent(row -> digest.put(batch, DirectoryTable.KEY, row));
        restoreAccounts();
        int keyspaces =
                store.get(ColumnFamily.META, KeyspaceRows.LAST_KEY)
                        .map(KeyspaceRows::last)
                        .orElse(Keyspaces.DEFAULT);
        int keyspacesFrom = Math.min(keyspaces, Integer.MAX_VALUE - KEYSPACES_JUMP);
        digest.put(batch, KeyspaceRows.LAST_KEY, KeyspaceRows.last(keyspacesFrom + KEYSPACES_JUMP));
        RowLayout.Applied saved = saved();
        long revision = saved.revision() + jump;
        var last = new LogId(saved.id().term(), saved.id().index() + jump);
        batch.put(
                ColumnFamily.META,
                RowLayout.APPLIED_KEY,
                new RowLayout.Applied(last, revision).encode());
        batch.put(
                ColumnFamily.META,
                RevisionJumps.KEY,
                RevisionJumps.of(store).encodeWith(saved.revision(), revision));
    }

    /** Another group's copy may be from a later time than group 1, so it gets a new one. */
    private void restoreAccounts() {
        Optional<Bytes> row = store.get(ColumnFamily.META, AccountTable.KEY);
        if (row.isEmpty()) return;
        digest.set(
                batch,
                AccountTable.KEY,
                row.filter(_ -> InitialState.idBase(store) == 0)
                        .map(its -> AccountCodec.encode(AccountCodec.decode(its).restored())));
    }

    /** Gives a busy store time to catch up. Nothing else waits here. */
    private boolean write(Runnable changes) {
        batch.clear();
        digest.begin();
        changes.run();
        digest.write(batch);
        boolean isWritten = store.write(batch) || (store.flush() && store.write(batch));
        if (isWritten) digest.commit();
        return isWritten;
    }
}
