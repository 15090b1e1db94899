package io.quorate.replica;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.GroupId;

/**
 * The journal (write-ahead log) as a replica uses it. Each call returns at once and an {@link Arrival} brings the result later, so a replica never waits for a disk.
 */
public interface Durability {

    /** Appends and fsyncs records, in the order of the calls; {@link Arrival.Persisted} follows. */
    void persist(GroupId group, Effect.Persist persist);

    /** Reads entries back; {@link Arrival.Fetched} follows. */
    void fetch(GroupId group, Effect.FetchEntries fetch);

    /** The group's entries up to this index may be dropped. */
    void release(GroupId group, long index);
}
