package io.quorate.core.store;

import io.quorate.core.Bytes;

import java.util.Optional;

/**
 * A point-in-time snapshot of a store. Any thread may use it, but only one at a time. Until it is
 * closed, the store cannot reclaim the rows that it shows.
 */
public interface StoreView extends RowSource, AutoCloseable {

    /** A cursor at the first row of a range; {@code to} is exclusive. Close it before the view. */
    StoreCursor cursor(ColumnFamily family, Bytes from, Bytes to);

    /**
     * Like {@link #get}, but the store may skip its checksums. The caller must verify the value,
     * and call {@link #get} if it is wrong or missing.
     */
    default Optional<Bytes> getUnverified(ColumnFamily family, Bytes key) {
        return get(family, key);
    }

    @Override
    void close();
}
