package io.quorate.replica.api;

import io.quorate.replica.journal.JournalQueue.Request;

/** The journal (write-ahead log) as a replica uses it. A replica never waits for a disk. */
public interface JournalPort {

    /**
     * Queues a request behind all earlier ones. {@link ReplicaInput.Persisted} follows the fsync of
     * a write, and {@link ReplicaInput.Fetched} follows a fetch.
     */
    void submit(Request request);
}
