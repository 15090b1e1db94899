package io.quorate.client;

/**
 * A live key.
 *
 * @param createRevision the revision at which the key was last created
 * @param modRevision the revision of its last change
 * @param version how many times it was written since it was created, from 1
 * @param lease the lease that it is attached to; 0: none
 * @param ttlMillis in a quorum keyspace: how long the value had left when it was read; 0: no end
 */
public record KeyValue(
        Bytes key,
        Bytes value,
        long createRevision,
        long modRevision,
        long version,
        long lease,
        long ttlMillis) {

    /**
     * Creates a key-value pair with a {@code ttlMillis} of 0. That fits all keys of a consensus
     * keyspace, and the non-expiring keys of a quorum keyspace.
     */
    public KeyValue(
            Bytes key,
            Bytes value,
            long createRevision,
            long modRevision,
            long version,
            long lease) {
        this(key, value, createRevision, modRevision, version, lease, 0);
    }
}
