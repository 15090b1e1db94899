package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreBatch;

import java.util.List;

/**
 * A page of rows of HISTORY (the index of old versions) that point to compacted changes, and so
 * must be removed before those changes.
 *
 * @param next the change after the last one of the page
 * @param indexRows the rows of HISTORY that point to the changes of the page
 * @param rows the number of changes in the page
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
