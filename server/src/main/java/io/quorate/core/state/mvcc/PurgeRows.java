package io.quorate.core.state.mvcc;

import io.quorate.core.store.StoreBatch;

/**
 * Compacted history rows that no request can reach, and that can be purged. They may have been
 * found in an older view.
 */
public sealed interface PurgeRows permits PurgePage, PurgeRange {

    /** Adds the deletion of these rows to a batch. */
    void remove(StoreBatch batch);
}
