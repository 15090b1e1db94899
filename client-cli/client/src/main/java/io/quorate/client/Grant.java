package io.quorate.client;

/**
 * One permission of a role. Make it with {@link #of}.
 *
 * @param keyspace a name, or {@link #ALL_KEYSPACES}; empty for a cluster-wide right
 * @param keys the keys that it covers; {@link #ALL_KEYS} for a cluster-wide right
 */
public record Grant(Right right, String keyspace, Keys keys) {

    /** Stands for every keyspace, also for those that are created later. */
    public static final String ALL_KEYSPACES = "*";

    /** The whole of a keyspace. */
    public static final Keys ALL_KEYS = Keys.between(Bytes.EMPTY, Bytes.EMPTY);

    /**
     * A right for the whole cluster, such as {@link Right#LEASE}.
     *
     * @throws IllegalArgumentException if the right applies to keys
     */
    public static Grant of(Right right) {
        if (right.isOfKeys()) throw new IllegalArgumentException(right + " needs keys");
        return new Grant(right, "", ALL_KEYS);
    }

    /**
     * A right on keys. It ends with its keyspace, and does not pass to a new one of that name.
     *
     * @throws IllegalArgumentException if the right is cluster-wide
     */
    public static Grant of(Right right, String keyspace, Keys keys) {
        if (!right.isOfKeys()) throw new IllegalArgumentException(right + " takes no keys");
        return new Grant(right, keyspace.isEmpty() ? "default" : keyspace, keys);
    }
}
