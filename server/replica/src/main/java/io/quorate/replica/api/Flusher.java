package io.quorate.replica.api;

/** Makes the state machine's applied state durable, without blocking the event loop. */
public interface Flusher {

    /**
     * Starts a flush, unless the entry at this index is already durable in the store. {@link
     * ReplicaInput.Flushed} follows in both cases. Never called during another flush.
     */
    void flushUpTo(long index);
}
