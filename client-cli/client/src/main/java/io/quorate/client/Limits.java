package io.quorate.client;

/** The sizes that the protocol allows. */
public final class Limits {

    /** The longest key, in bytes; a key has at least one. */
    public static final int KEY_BYTES_MAX = 8 * 1024;

    /** The longest value, in bytes; a value may be empty. */
    public static final int VALUE_BYTES_MAX = 1536 * 1024;

    /**
     * The longest value that is safe in any quorum keyspace, in bytes. Quorum keyspaces with at
     * most four replicas accept longer values, up to {@link #VALUE_BYTES_MAX}.
     */
    public static final int QUORUM_VALUE_BYTES_MAX = 1024 * 1024;

    /** The most bytes of keys and values in a whole range read. Read larger ranges in pages. */
    public static final long GATHERED_BYTES_MAX = 64L * 1024 * 1024;

    /** How many operations or compares one list of a transaction may hold. */
    public static final int TXN_LIST_MAX = 128;

    /**
     * The lowest id of the internal leases that implement per-key times to live. A grant or a put
     * must not use this id or a higher one.
     */
    public static final long OWN_LEASE_MIN = 1L << 62;

    private Limits() {}
}
