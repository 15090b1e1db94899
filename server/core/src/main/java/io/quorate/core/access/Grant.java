package io.quorate.core.access;

import io.quorate.core.Bytes;

import java.util.List;
import java.util.function.IntPredicate;

/**
 * One permission of a role. A permission that is not about keys is stored as covering all keys of
 * all keyspaces.
 *
 * @param keyspace the keyspace's number, which is never reused, or {@link #ALL_KEYSPACES}
 * @param start the first key; empty for no lower bound
 * @param endOrEmpty the exclusive end; empty for no upper bound
 */
public record Grant(Right right, int keyspace, Bytes start, Bytes endOrEmpty) {

    public static final int ALL_KEYSPACES = 0;

    /** A grant of a permission on all keys of all keyspaces. */
    public static Grant of(Right right) {
        return new Grant(right, ALL_KEYSPACES, Bytes.EMPTY, Bytes.EMPTY);
    }

    /** What a user may do in its home without any role. */
    static List<Grant> ofOwner(int keyspace) {
        return List.of(
                new Grant(Right.READ, keyspace, Bytes.EMPTY, Bytes.EMPTY),
                new Grant(Right.WRITE, keyspace, Bytes.EMPTY, Bytes.EMPTY),
                new Grant(Right.LOCK, keyspace, Bytes.EMPTY, Bytes.EMPTY),
                of(Right.LEASE));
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
