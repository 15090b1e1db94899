package io.quorate.core.state.row;

import io.quorate.core.store.StoreBatch;

/**
 * A part of the state that is kept both in memory and in rows of the store. Applying a batch of log
 * entries changes the table. The changes are committed once the store has written them.
 */
public interface StateTable {

    /** Begins a batch, and drops all changes of the last batch that were not {@link #commit}ted. */
    void begin();

    /** Adds the changed rows to the batch. */
    void write(StoreBatch batch);

    /** Keeps the batch's changes. Called when the store has written the batch. */
    void commit();
}
