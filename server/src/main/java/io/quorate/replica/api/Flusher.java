package io.quorate.replica.api;

/** Makes the state machine's applied state durable, off the loop. */
public interface Flusher {

    /**
     * Begins a flush, unless the store has already made an entry durable by itself. {@link
     * ReplicaInput.Flushed} follows in both cases. Never called while one is under way.
     */
    void flushUpTo(long index);
}
