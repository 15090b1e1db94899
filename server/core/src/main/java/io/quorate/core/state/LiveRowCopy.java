package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.state.digest.DigestCoverage;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.state.table.CompactionTable;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

/**
 * Copies a state without its history into an empty store. It reads no row of the history, so it
 * works if that is damaged. The copy has the same digest, and all its revisions are compacted. A
 * new epoch must follow, which raises the revision above the compacted one.
 */
public final class LiveRowCopy {

    private static final int BATCH_BYTES = 1 << 20;

    private LiveRowCopy() {}

    /** Copies, and blocks until it is done. Returns false if {@code to} refuses the writes. */
    public static boolean copy(Store from, Store to) {
        StoreBatch batch = to.batch();
        try (StoreView view = from.view()) {
            if (!copy(view, ColumnFamily.LATEST, batch, to)
                    || !copy(view, ColumnFamily.META, batch, to)) return false;
        }
        // A watch may begin at the compacted revision, and the changes of the last one are gone
        // too.
        CompactionTable.compactAll(batch, RowLayout.Applied.of(from).revision() + 1);
        return write(batch, to);
    }

    private static boolean copy(StoreView view, ColumnFamily family, StoreBatch batch, Store to) {
        long bytes = 0;
        try (StoreCursor rows = DigestCoverage.rows(view, family)) {
            for (; rows.isValid(); rows.next()) {
                VersionRow row = VersionRow.whole(rows.value());
                if (family == ColumnFamily.LATEST && row.isStub())
                    row = row.asPlain(row.version(view).value());
                batch.put(family, rows.key(), row.head(), row.tail(), Bytes.EMPTY);
                bytes += rows.key().size() + row.head().size() + row.tail().size();
                if (bytes < BATCH_BYTES) continue;
                if (!write(batch, to)) return false;
                bytes = 0;
            }
        }
        return true;
    }

    /** Writes one batch, and waits for flushes while the store is busy. */
    private static boolean write(StoreBatch batch, Store to) {
        while (!to.write(batch)) {
            if (!to.flush()) return false;
        }
        batch.clear();
        return true;
    }
}
