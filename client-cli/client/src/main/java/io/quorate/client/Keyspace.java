package io.quorate.client;

import java.util.Optional;

/**
 * A keyspace: how much it holds, and its limits.
 *
 * @param id a number that no other keyspace ever gets
 * @param createdRevision the revision that created it; 0 for the default keyspace
 * @param keys the number of live keys
 * @param bytes the size of the live keys and their values
 * @param keysMax how many keys it may hold; 0: no limit
 * @param bytesMax how many bytes it may hold; 0: no limit
 * @param valueBytesMax how many bytes one value may have; 0: {@link Limits#VALUE_BYTES_MAX}
 * @param group the group that holds its keys
 * @param ring present for a quorum keyspace, where {@code keys} and {@code bytes} count only the
 *     member that answered
 * @param condition whether {@code keys} and {@code bytes} cover all of the keyspace
 */
public record Keyspace(
        String name,
        long id,
        long createdRevision,
        long keys,
        long bytes,
        long keysMax,
        long bytesMax,
        long valueBytesMax,
        int group,
        Optional<Ring> ring,
        Condition condition) {

    /**
     * Whether a keyspace's size is known. Only a list or a deletion returns other values than
     * {@code KNOWN}.
     */
    public enum Condition {
        KNOWN,
        /** The keyspace's group, or that of a partition, has not reported its size. */
        UNKNOWN,
        /** The keyspace, or a partition of it, has lost all its replicas. */
        LOST
    }

    /** A keyspace whose size is known. */
    public Keyspace(
            String name,
            long id,
            long createdRevision,
            long keys,
            long bytes,
            long keysMax,
            long bytesMax,
            long valueBytesMax,
            int group,
            Optional<Ring> ring) {
        this(
                name,
                id,
                createdRevision,
                keys,
                bytes,
                keysMax,
                bytesMax,
                valueBytesMax,
                group,
                ring,
                Condition.KNOWN);
    }

    /** A keyspace of group 1. */
    public Keyspace(
            String name,
            long id,
            long createdRevision,
            long keys,
            long bytes,
            long keysMax,
            long bytesMax,
            long valueBytesMax) {
        this(
                name,
                id,
                createdRevision,
                keys,
                bytes,
                keysMax,
                bytesMax,
                valueBytesMax,
                Groups.FIRST,
                Optional.empty());
    }
}
