package io.quorate.replica.api;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.GroupId;

/**
 * The journal (write-ahead log) as a replica uses it. Each call returns at once and an {@link
 * ReplicaInput} brings the result later, so a replica never waits for a disk.
 */
public interface JournalPort {

    /**
     * Appends and fsyncs records, in the order of the calls; {@link ReplicaInput.Persisted}
     * follows.
     */
    void persist(GroupId group, Effect.Persist persist);

    /** Reads entries back; {@link ReplicaInput.Fetched} follows. */
    void fetch(GroupId group, Effect.FetchEntries fetch);

    /** The group's entries up to this index may be dropped. */
    void release(GroupId group, long index);
}
