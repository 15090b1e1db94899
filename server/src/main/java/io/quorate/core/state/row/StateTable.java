package io.quorate.core.state.row;

import io.quorate.core.store.StoreBatch;

/**
 * A part of the state that is in memory and in rows of the store. The entries of a batch change it
 * step by step, and the changes become valid once the store has the batch.
 */
public interface StateTable {

    /** Begins a batch, and drops all changes of the last batch that were not {@link #commit}ted. */
    void begin();

    /** Adds the changed rows to the batch. */
    void write(StoreBatch batch);

    /** Called when the store has written the batch. */
    void commit();
}
