package io.quorate.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A transaction. If every compare holds, the cluster runs the operations of {@code success},
 * otherwise those of {@code failure}. The operations run in order, as one change at one revision,
 * and each sees the effects of the earlier ones. Each list holds at most {@link
 * Limits#TXN_LIST_MAX} items. A branch must not put a key twice, or both put and delete it.
 */
public record Txn(List<Compare> compares, List<Operation> success, List<Operation> failure) {

    public Txn {
        compares = List.copyOf(compares);
        success = List.copyOf(success);
        failure = List.copyOf(failure);
    }

    /** An operation of a transaction. */
    public sealed interface Operation {}

    /**
     * Stores a value.
     *
     * @param lease the cluster removes the key when this lease ends; 0: none
     * @param ttl the cluster removes the key after this time, unless it is put again; zero: never
     * @param previous whether the result includes the key's previous version
     */
    public record Put(Bytes key, Bytes value, long lease, Duration ttl, Previous previous)
            implements Operation {

        /** A put without a time to live. */
        public Put(Bytes key, Bytes value, long lease, Previous previous) {
            this(key, value, lease, Duration.ZERO, previous);
        }

        /** A copy whose result includes the key's previous version. */
        public Put withPrevious() {
            return new Put(key, value, lease, ttl, Previous.WANTED);
        }
    }

    /** Removes the keys that exist. {@code previous} says whether to return removed versions. */
    public record Delete(Keys keys, Previous previous) implements Operation {

        /** A copy whose result includes the removed versions. */
        public Delete withPrevious() {
            return new Delete(keys, Previous.WANTED);
        }
    }

    /**
     * Reads keys.
     *
     * @param limit how many keys at most; 0: no limit
     * @param order the order of the keys. Keys and values that must be sorted count towards the
     *     transaction's limit of 2 MiB of results
     * @param revisions returns only keys whose revisions are within these bounds
     */
    public record Read(
            Keys keys,
            long limit,
            RangeQuery.Content content,
            RangeQuery.Order order,
            RangeQuery.Revisions revisions)
            implements Operation {

        /** A read in key order, without revision filters. */
        public Read(Keys keys, long limit, RangeQuery.Content content) {
            this(keys, limit, content, RangeQuery.Order.BY_KEY, RangeQuery.Revisions.ALL);
        }
    }

    /** Runs a transaction inside another. At most 32 levels may nest, the outermost included. */
    public record Nested(Txn txn) implements Operation {}

    /** Whether the result of a change includes the version that it replaced. */
    public enum Previous {
        /** The result omits the previous version. */
        LEFT_OUT,
        /** The result includes the previous version. */
        WANTED
    }

    /** Stores a value. */
    public static Put put(Bytes key, Bytes value) {
        return put(key, value, 0);
    }

    /** Stores a value. The key is removed when the given lease ends. */
    public static Put put(Bytes key, Bytes value, long lease) {
        return new Put(key, value, lease, Previous.LEFT_OUT);
    }

    /** Stores a value under a key. The key is removed after {@code ttl}, unless it is put again. */
    public static Put put(Bytes key, Bytes value, Duration ttl) {
        return new Put(key, value, 0, ttl, Previous.LEFT_OUT);
    }

    /** Removes keys. */
    public static Delete delete(Keys keys) {
        return new Delete(keys, Previous.LEFT_OUT);
    }

    /** Reads keys and values. */
    public static Read read(Keys keys) {
        return new Read(keys, 0, RangeQuery.Content.KEYS_AND_VALUES);
    }

    /** Reads a range. */
    public static Read read(RangeQuery query) {
        return new Read(
                Keys.between(query.start(), query.end()),
                query.limit(),
                query.content(),
                query.order(),
                query.revisions());
    }

    /** A transaction with these compares and no operations yet. */
    public static Txn when(Compare... compares) {
        return new Txn(List.of(compares), List.of(), List.of());
    }

    /** A transaction that stores all of these at one revision. */
    public static Txn putAll(Map<Bytes, Bytes> values) {
        List<Operation> puts = new ArrayList<>();
        values.forEach((key, value) -> puts.add(put(key, value)));
        return new Txn(List.of(), puts, List.of());
    }

    /** A copy with the operations to run if all compares hold. */
    public Txn then(Operation... operations) {
        return new Txn(compares, List.of(operations), failure);
    }

    /** A copy with the operations to run if any compare fails. */
    public Txn otherwise(Operation... operations) {
        return new Txn(compares, success, List.of(operations));
    }
}
