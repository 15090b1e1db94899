package io.quorate.core.state;

import io.quorate.core.state.mvcc.PurgeRows;
import io.quorate.core.state.mvcc.PurgeRows.PurgePage;
import io.quorate.core.state.mvcc.PurgeRows.PurgeRange;
import io.quorate.core.state.mvcc.PurgeScan;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.table.LoadTable;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreView;

/**
 * Removes the history that an unfinished {@link BulkDeletion} has left in a store. After a restore
 * or a disaster failover, the deletion's log entry may never be applied. Watches would then report
 * its deletes anyway, and a later purge of the history would remove the large values of live keys.
 */
public final class UnfinishedDeletion {

    /** The most history rows in one write batch. They contain clients' keys, which can be large. */
    private static final int ROWS_PER_BATCH = 500;

    private UnfinishedDeletion() {}

    /**
     * Removes the rows, and blocks until it is done. Nothing else may write meanwhile. Returns
     * false if the store cannot accept the writes.
     */
    public static boolean remove(Store store) {
        // The changes beyond the revision of a loading keyspace are the events of its load.
        try (StoreView view = store.view()) {
            if (LoadTable.loading(view).isPresent()) return true;
        }
        long revision = RowLayout.Applied.of(store).revision() + 1;
        ChangeId first = ChangeId.first(revision);
        ChangeId end = ChangeId.first(revision + 1);
        try (StoreView view = store.view()) {
            PurgePage page = PurgeScan.page(view, first, end.revision(), ROWS_PER_BATCH);
            if (page.rows() == 0) return true;
            while (page.rows() > 0) {
                if (!remove(store, page.keepingValues())) return false;
                page = PurgeScan.page(view, page.next(), end.revision(), ROWS_PER_BATCH);
            }
        }
        return remove(store, new PurgeRange(first, end));
    }

    /** Writes one batch. If the store is busy, waits for a flush and tries once more. */
    private static boolean remove(Store store, PurgeRows rows) {
        StoreBatch batch = store.batch();
        rows.remove(batch);
        return store.write(batch) || (store.flush() && store.write(batch));
    }
}
