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

    /** The content of the response for each key. */
    public enum Content {
        /** Everything. */
        VALUES,
        /** Everything except the value. */
        KEYS,
        /** Nothing; only the number of keys. */
        COUNT
    }

    /** A query for all keys, in the order of the store. */
    public Query(Keys keys, long limit, Content content) {
        this(keys, limit, content, Selection.Filter.ALL, Selection.Order.NATURAL);
    }

    /** Whether the query has to look at all keys before it knows the first. */
    public boolean isSorted() {
        return content != Content.COUNT && order.isSorted();
    }
}
