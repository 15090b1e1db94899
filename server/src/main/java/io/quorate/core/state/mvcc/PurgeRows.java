package io.quorate.core.state.mvcc;

import io.quorate.core.store.StoreBatch;

/**
 * Compacted history rows to purge, which no request can reach any more, found in a view of the
 * current or an earlier state.
 */
public sealed interface PurgeRows permits PurgePage, PurgeRange {

    /** Adds their removal to a batch. */
    void remove(StoreBatch batch);
}
