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
        /** The same, with an empty value. */
        KEYS
    }

    /** What the keys are sorted by. */
    public enum SortBy {
        KEY,
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        /** As unsigned bytes. */
        VALUE
    }

    /** The direction of an order. */
    public enum Direction {
        ASCENDING,
        DESCENDING
    }

    /** An order of keys. The bytes of the keys decide between those that are equal in it. */
    public record Order(SortBy by, Direction direction) {

        /** Ascending, by the keys' bytes. */
        public static final Order BY_KEY = new Order(SortBy.KEY, Direction.ASCENDING);
    }

    /**
     * Bounds on the revisions of keys, inclusive.
     *
     * @param minMod the least revision of the last change
     * @param maxMod the greatest revision of the last change; 0: no bound
     * @param minCreate the least revision of the key's creation
     * @param maxCreate the greatest revision of the key's creation; 0: no bound
     */
    public record Revisions(long minMod, long maxMod, long minCreate, long maxCreate) {

        /** Every key. */
        public static final Revisions ALL = new Revisions(0, 0, 0, 0);

        public Revisions {
            if (minMod < 0 || maxMod < 0 || minCreate < 0 || maxCreate < 0) {
                throw new IllegalArgumentException("a revision is not negative");
            }
        }

        /** The same with other bounds on the last change; 0: no bound. */
        public Revisions withMod(long min, long max) {
            return new Revisions(min, max, minCreate, maxCreate);
        }

        /** The same with other bounds on when the key was last created; 0: no bound. */
        public Revisions withCreate(long min, long max) {
            return new Revisions(minMod, maxMod, min, max);
        }
    }

    public RangeQuery {
        if (limit < 0) throw new IllegalArgumentException("a limit is not negative: " + limit);
    }

    /** All keys from {@code start} up to and without {@code end}. */
    public static RangeQuery between(Bytes start, Bytes end) {
        return new RangeQuery(start, end, 0, Content.KEYS_AND_VALUES, Order.BY_KEY, Revisions.ALL);
    }

    /** All keys that begin with a prefix. */
    public static RangeQuery prefix(Bytes prefix) {
        return between(prefix, prefix.prefixEnd());
    }

    /** The same with another limit. */
    public RangeQuery limitedTo(long keys) {
        return new RangeQuery(start, end, keys, content, order, revisions);
    }

    /** The same without the values, which stay at the server. */
    public RangeQuery keysOnly() {
        return new RangeQuery(start, end, limit, Content.KEYS, order, revisions);
    }

    /** The same in another order. A limit returns the first keys of that order. */
    public RangeQuery sortedBy(SortBy by, Direction direction) {
        return new RangeQuery(start, end, limit, content, new Order(by, direction), revisions);
    }

    /** The same from the last key to the first. */
    public RangeQuery reversed() {
        return sortedBy(SortBy.KEY, Direction.DESCENDING);
    }

    /** The same, with only the keys whose revisions are within bounds. */
    public RangeQuery within(Revisions bounds) {
        return new RangeQuery(start, end, limit, content, order, bounds);
    }
}
