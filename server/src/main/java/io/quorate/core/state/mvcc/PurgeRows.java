package io.quorate.core.state.mvcc;

import io.quorate.core.store.StoreBatch;

/**
 * Rows of old revisions that can be deleted, because no request can read them after a compaction.
 * The scan that found these rows may have used an older snapshot of the store.
 */
public sealed interface PurgeRows permits PurgePage, PurgeRange {

    /** Adds the deletion of these rows to a batch. */
    void remove(StoreBatch batch);
}
