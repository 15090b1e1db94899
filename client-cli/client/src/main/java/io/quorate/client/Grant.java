package io.quorate.client;

import io.quorate.v1.RoleGrant;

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

    /** A zero byte. Appended to a key, it gives the next key in order. */
    private static final Bytes ZERO = Bytes.wrap(new byte[1]);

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
     * A right on keys. The grant ends when its keyspace is deleted. A new keyspace with the same
     * name does not inherit the grant.
     *
     * @throws IllegalArgumentException if the right is cluster-wide
     */
    public static Grant of(Right right, String keyspace, Keys keys) {
        if (!right.isOfKeys()) throw new IllegalArgumentException(right + " takes no keys");
        return new Grant(right, keyspace.isEmpty() ? "default" : keyspace, keys);
    }

    RoleGrant message() {
        if (right == Right.OTHER) throw KvException.invalid("OTHER names no right");
        Keys.Range range =
                keys instanceof Keys.One one
                        ? new Keys.Range(one.key(), one.key().concat(ZERO))
                        : (Keys.Range) keys;
        return RoleGrant.newBuilder()
                .setRight(io.quorate.v1.Right.valueOf("RIGHT_" + right.name()))
                .setKeyspace(keyspace)
                .setStart(range.start().byteString())
                .setEnd(range.end().byteString())
                .build();
    }

    static Grant of(RoleGrant message) {
        Right right = right(message.getRight());
        Bytes start = Bytes.of(message.getStart());
        Bytes end = Bytes.of(message.getEnd());
        Keys keys = end.equals(start.concat(ZERO)) ? Keys.of(start) : Keys.between(start, end);
        return right.isOfKeys()
                ? Grant.of(right, message.getKeyspace(), keys)
                : new Grant(right, message.getKeyspace(), keys);
    }

    private static Right right(io.quorate.v1.Right message) {
        return switch (message) {
            case RIGHT_READ -> Right.READ;
            case RIGHT_WRITE -> Right.WRITE;
            case RIGHT_LOCK -> Right.LOCK;
            case RIGHT_LEASE -> Right.LEASE;
            case RIGHT_OBSERVE -> Right.OBSERVE;
            case RIGHT_OPERATE -> Right.OPERATE;
            case RIGHT_BACKUP -> Right.BACKUP;
            case RIGHT_ROOT -> Right.ROOT;
            case RIGHT_UNSPECIFIED, UNRECOGNIZED -> Right.OTHER;
        };
    }
}
