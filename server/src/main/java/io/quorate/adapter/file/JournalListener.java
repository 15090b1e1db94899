package io.quorate.adapter.file;

import io.quorate.replica.journal.JournalResponses;

/** Receives the journal thread's results. Runs on that thread, so it must only enqueue. */
public interface JournalListener extends JournalResponses {

    /** The journal has failed, and writes and acknowledges nothing more. The process must end. */
    void failed(Throwable cause);

    /**
     * Reports a journal batch that is durable and acknowledged: its number of write requests, the
     * size of its records, and how long the append and the fsync took.
     */
    void wrote(int persists, long bytes, long writeNanos, long syncNanos);
}
