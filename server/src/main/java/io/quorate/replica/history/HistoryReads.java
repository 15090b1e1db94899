package io.quorate.replica.history;

/** The port through which the purge of history reads the store. */
public interface HistoryReads {

    /**
     * Reads a page off the loop. The result of {@link PurgePageRequest#read} comes back as an input
     * of the replica.
     */
    void read(PurgePageRequest work);
}
