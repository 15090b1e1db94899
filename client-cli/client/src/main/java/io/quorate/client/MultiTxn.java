package io.quorate.client;

import java.util.ArrayList;
import java.util.List;

/**
 * A transaction with a part for each of several keyspaces, which may be in different groups. If all
 * compares of all parts hold, the cluster runs all operations. Otherwise it runs none.
 *
 * <p>All parts together must fit the limits of one {@link Txn}, and may span at most 16 groups. A
 * part cannot be in a quorum keyspace. It cannot have an {@code otherwise} branch, a nested
 * transaction, or a put with a lease or a time to live.
 */
public record MultiTxn(List<Part> parts) {

    public MultiTxn {
        parts = List.copyOf(parts);
    }

    /** What the transaction does in one keyspace. */
    public record Part(String keyspace, Txn txn) {

        /** An empty keyspace name means the keyspace {@code default}. */
        public Part {
            keyspace = nameOf(keyspace);
        }
    }

    static String nameOf(String keyspace) {
        return keyspace.isEmpty() ? "default" : keyspace;
    }

    /** Starts a multi-keyspace transaction, with {@code txn} as its part in one keyspace. */
    public static MultiTxn in(String keyspace, Txn txn) {
        return new MultiTxn(List.of(new Part(keyspace, txn)));
    }

    /** A copy with a part in one more keyspace. */
    public MultiTxn and(String keyspace, Txn txn) {
        List<Part> more = new ArrayList<>(parts);
        more.add(new Part(keyspace, txn));
        return new MultiTxn(more);
    }
}
