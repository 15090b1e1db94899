package io.quorate.core.access;

import io.quorate.core.Bytes;

import java.util.function.IntPredicate;

/**
 * One right of a role. A right that names no keys has all keys of all keyspaces here.
 *
 * @param keyspace its number, which no later keyspace gets, or {@link #ALL_KEYSPACES}
 * @param start the first key; empty for the keyspace's first
 * @param endOrEmpty the key after the last; empty for no end
 */
public record Grant(Right right, int keyspace, Bytes start, Bytes endOrEmpty) {

    public static final int ALL_KEYSPACES = 0;

    /** A right without any limit. */
    public static Grant of(Right right) {
        return new Grant(right, ALL_KEYSPACES, Bytes.EMPTY, Bytes.EMPTY);
    }

    boolean isIn(int other) {
        return keyspace == ALL_KEYSPACES || keyspace == other;
    }

    boolean isInAny(IntPredicate keyspaces) {
        return keyspace == ALL_KEYSPACES || keyspaces.test(keyspace);
    }

    boolean covers(Right wanted, int in, Bytes key) {
        return right.includes(wanted)
                && isIn(in)
                && start.compareTo(key) <= 0
                && (endOrEmpty.isEmpty() || key.compareTo(endOrEmpty) < 0);
    }
}
