package io.quorate.core.state.mvcc;

import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreBatch;

/**
 * A range of compacted changes that can be deleted, as no row of HISTORY (the index of old
 * versions) points to them. It includes {@code from}, but not {@code to}.
 */
public record PurgeRange(ChangeId from, ChangeId to) implements PurgeRows {

    @Override
    public void remove(StoreBatch batch) {
        batch.deleteRange(ColumnFamily.CHANGES, RowLayout.change(from), RowLayout.change(to));
    }
}
