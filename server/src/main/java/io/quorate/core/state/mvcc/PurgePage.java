package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreBatch;

import java.util.List;

/**
 * One batch of rows to purge from HISTORY, the index of old versions. These rows point to compacted
 * changes, so they must be removed before the changes themselves.
 *
 * @param next the first change after those that this batch covers
 * @param indexRows the HISTORY rows to remove
 * @param rows the number of changes that this batch covers
 */
public record PurgePage(ChangeId next, List<Bytes> indexRows, int rows) implements PurgeRows {

    public PurgePage {
        indexRows = List.copyOf(indexRows);
    }

    @Override
    public void remove(StoreBatch batch) {
        for (Bytes indexRow : indexRows) batch.delete(ColumnFamily.HISTORY, indexRow);
    }
}
