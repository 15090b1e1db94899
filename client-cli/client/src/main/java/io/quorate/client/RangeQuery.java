package io.quorate.client;

/**
 * Which keys a range returns, and in which order.
 *
 * @param start the first key; empty: no lower bound
 * @param end the first key after the range; empty: no upper bound
 * @param limit how many keys at most; 0: no limit
 * @param content whether the response includes the values
 * @param order the order of the keys. For any order but that of the keys' bytes, the server reads
 *     the whole range first, and refuses with {@code TOO_LARGE} if that takes more than 16 MiB
 * @param revisions returns only keys whose revisions are within these bounds
 */
public record RangeQuery(
        Bytes start, Bytes end, long limit, Content content, Order order, Revisions revisions) {

    /** What the response includes of each key. */
    public enum Content {
        /** Key, value and revisions. */
        KEYS_AND_VALUES,
        /** Key and revisions, with an empty value. */
        KEYS
    }

    /** What the keys are sorted by. */
    public enum SortBy {
        KEY,
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        /** The value, compared as unsigned bytes. */
        VALUE
    }

    /** The direction of an order. */
    public enum Direction {
        ASCENDING,
        DESCENDING
    }

    /** A sort order for keys. Ties are broken by the keys' bytes. */
    public record Order(SortBy by, Direction direction) {

        /** Ascending, by the keys' bytes. */
        public static final Order BY_KEY = new Order(SortBy.KEY, Direction.ASCENDING);
    }

    /**
     * Inclusive bounds on the revisions of a key's last change (mod) and of its creation. A maximum
     * of 0 means no bound.
     */
    public record Revisions(long minMod, long maxMod, long minCreate, long maxCreate) {

        /** No bounds, so that every key matches. */
        public static final Revisions ALL = new Revisions(0, 0, 0, 0);

        public Revisions {
            if (minMod < 0 || maxMod < 0 || minCreate < 0 || maxCreate < 0) {
                throw new IllegalArgumentException("a revision is not negative");
            }
        }

        /** A copy with other bounds on the revision of the last change; 0: no bound. */
        public Revisions withMod(long min, long max) {
            return new Revisions(min, max, minCreate, maxCreate);
        }

        /** A copy with new bounds on a key's create revision. A bound of 0 means none. */
        public Revisions withCreate(long min, long max) {
            return new Revisions(minMod, maxMod, min, max);
        }
    }

    public RangeQuery {
        if (limit < 0) throw new IllegalArgumentException("a limit is not negative: " + limit);
    }

    /** All keys from {@code start}, inclusive, to {@code end}, exclusive. */
    public static RangeQuery between(Bytes start, Bytes end) {
        return new RangeQuery(start, end, 0, Content.KEYS_AND_VALUES, Order.BY_KEY, Revisions.ALL);
    }

    /** All keys that begin with a prefix. */
    public static RangeQuery prefix(Bytes prefix) {
        return between(prefix, prefix.prefixEnd());
    }

    /** A copy with another limit on the number of keys. */
    public RangeQuery limitedTo(long keys) {
        return new RangeQuery(start, end, keys, content, order, revisions);
    }

    /** A copy that returns only keys. The server does not send the values. */
    public RangeQuery keysOnly() {
        return new RangeQuery(start, end, limit, Content.KEYS, order, revisions);
    }

    /** A copy with another sort order. A limit returns the first keys in that order. */
    public RangeQuery sortedBy(SortBy by, Direction direction) {
        return new RangeQuery(start, end, limit, content, new Order(by, direction), revisions);
    }

    /** A copy that returns the keys in descending order. */
    public RangeQuery reversed() {
        return sortedBy(SortBy.KEY, Direction.DESCENDING);
    }

    /** A copy that returns only the keys whose revisions are within the bounds. */
    public RangeQuery within(Revisions bounds) {
        return new RangeQuery(start, end, limit, content, order, bounds);
    }
}
