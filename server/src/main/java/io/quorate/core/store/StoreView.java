package io.quorate.core.store;

import io.quorate.core.Bytes;

/**
 * A point-in-time snapshot of a store. Any thread may use it, but only one at a time. Until it is
 * closed, the store cannot reclaim the rows that it shows.
 */
public interface StoreView extends RowSource, AutoCloseable {

    /** A cursor at the first row of a range; {@code to} is exclusive. Close it before the view. */
    StoreCursor cursor(ColumnFamily family, Bytes from, Bytes to);

    @Override
    void close();
}
