package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreBatch;

import java.util.List;

/**
 * Rows of old revisions that can be deleted, because no request can read them after a compaction.
 * The scan that found these rows may have used an older snapshot of the store.
 */
public sealed interface PurgeRows {

    /** Adds the deletion of these rows to a batch. */
    void remove(StoreBatch batch);

    /**
     * One batch of rows to purge from HISTORY, the index of old versions, and from VALUES, which
     * holds large values. These rows are found through compacted changes, so they must be removed
     * before the changes themselves.
     *
     * @param next the first change after those that this batch covers
     * @param indexRows the HISTORY rows to remove
     * @param values the keys of the large values to remove
     * @param rows the number of changes that this batch covers
     */
    record PurgePage(ChangeId next, List<Bytes> indexRows, List<Bytes> values, int rows)
            implements PurgeRows {

        public PurgePage {
            indexRows = List.copyOf(indexRows);
            values = List.copyOf(values);
        }

        /** This page without its large values, for changes that never took effect. */
        public PurgePage keepingValues() {
            return new PurgePage(next, indexRows, List.of(), rows);
        }

        @Override
        public void remove(StoreBatch batch) {
            for (Bytes indexRow : indexRows) batch.delete(ColumnFamily.HISTORY, indexRow);
            for (Bytes value : values) batch.delete(ColumnFamily.VALUES, value);
        }
    }

    /**
     * A range of compacted changes that can be deleted, as no row of HISTORY (the index of old
     * versions) points to them. It includes {@code from}, but not {@code to}.
     */
    record PurgeRange(ChangeId from, ChangeId to) implements PurgeRows {

        @Override
        public void remove(StoreBatch batch) {
            batch.deleteRange(ColumnFamily.CHANGES, RowLayout.change(from), RowLayout.change(to));
        }
    }
}
