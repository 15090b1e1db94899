package io.quorate.adapter.file;

import io.quorate.replica.journal.JournalResponses;

/** Receives the journal thread's results. Runs on that thread, so it must only enqueue. */
public interface JournalListener extends JournalResponses {

    /**
     * The journal has failed. It writes and acknowledges nothing more, and the process must end.
     * This is the last call.
     */
    void failed(Throwable cause);

    /**
     * Reports a journal batch that is durable and acknowledged.
     *
     * @param persists the number of write requests in the batch
     * @param bytes the size of its records
     * @param writeNanos how long the append took
     * @param syncNanos how long the fsync took
     */
    void wrote(int persists, long bytes, long writeNanos, long syncNanos);
}
