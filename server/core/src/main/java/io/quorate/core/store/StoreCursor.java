package io.quorate.core.store;

import io.quorate.core.Bytes;

/** A cursor over a column family's rows, in key order. It may be past the end. Not thread-safe. */
public interface StoreCursor extends AutoCloseable {

    /** Skipping this many tombstones costs about as much as starting the scan again after them. */
    int SKIPS_PER_SEEK = 64;

    boolean isValid();

    /** The current row's key. The cursor must be at a row. */
    Bytes key();

    /** The current row's value. The cursor must be at a row. */
    Bytes value();

    /** Moves to the next row. The cursor must be at a row. */
    void next();

    /** Skips up to {@code rowsMax} rows without reading them, and returns how many. */
    default int advance(int rowsMax) {
        int rows = 0;
        for (; rows < rowsMax && isValid(); rows++) next();
        return rows;
    }

    /** Moves to the first row at or after a key, which must not be below the lower bound. */
    void seek(Bytes key);

    /**
     * About how many removed or replaced rows the cursor has skipped since its creation. Skipped
     * rows slow down the search for the next row. Only the thread that created the cursor may call
     * this. A store that cannot tell returns 0.
     */
    default long skipped() {
        return 0;
    }

    @Override
    void close();
}
