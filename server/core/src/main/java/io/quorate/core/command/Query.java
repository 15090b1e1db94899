package io.quorate.core.command;

/**
 * A read within a transaction. It sees the effects of the earlier operations.
 *
 * @param limit how many keys to return or count, at least 1
 * @param filter selects keys by their revisions
 * @param order the order of the keys; it does not matter if they are only counted
 */
public record Query(
        Keys keys, long limit, Content content, Selection.Filter filter, Selection.Order order)
        implements Operation {

    /** What the response contains. */
    public enum Content {
        /** Keys with their metadata and values. */
        VALUES,
        /** Keys with their metadata, but no values. */
        KEYS,
        /** Only the number of keys. */
        COUNT
    }

    /** A query without a filter, in ascending key order. */
    public Query(Keys keys, long limit, Content content) {
        this(keys, limit, content, Selection.Filter.ALL, Selection.Order.NATURAL);
    }

    /** Whether the query needs a sort, and so must read all keys before it returns any. */
    public boolean isSorted() {
        return content != Content.COUNT && order.isSorted();
    }
}
