package io.quorate.client;

import java.util.List;
import java.util.Optional;

/**
 * The result of a transaction.
 *
 * @param header has the transaction's new revision. If the transaction changed nothing, it has the
 *     revision that was read
 * @param branch the list of operations that the cluster ran, with their results
 */
public record TxnResult(Header header, Branch branch) implements CallResult {

    /** Whether all compares held. */
    public boolean succeeded() {
        return branch.succeeded();
    }

    /** One result for each operation that the cluster ran. */
    public List<Each> results() {
        return branch.results();
    }

    /**
     * The results of the transaction branch that the cluster ran.
     *
     * @param succeeded true if all compares held, so that the cluster ran {@link Txn#success}
     */
    public record Branch(boolean succeeded, List<Each> results) implements Each {}

    /** What one operation did. */
    public sealed interface Each {}

    /** A put's result. {@code previous} is the replaced version, if requested and one existed. */
    public record Put(Optional<KeyValue> previous) implements Each {}

    /**
     * {@code count} keys were removed. {@code previous} has their versions in key order, if the
     * transaction asked for them.
     */
    public record Deleted(long count, List<KeyValue> previous) implements Each {}

    /** The keys read, in ascending order. {@code more} says whether the limit cut off any keys. */
    public record Read(List<KeyValue> kvs, boolean more) implements Each {}
}
