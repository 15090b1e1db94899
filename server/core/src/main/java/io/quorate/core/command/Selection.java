package io.quorate.core.command;

import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Comparator;
import java.util.function.BooleanSupplier;

/**
 * Selects and orders the keys of a range.
 *
 * @param filter selects keys by their revisions
 * @param limit the most keys to return, and so the most that sorting must keep in memory
 * @param retained which parts of each key-value pair the reader wants
 * @param isWanted whether a caller still waits for the result; a long search stops once it is false
 */
public record Selection(
        Filter filter, Order order, long limit, Retained retained, BooleanSupplier isWanted) {

    /** All keys with their values, ascending by key. */
    public static final Selection ALL =
            new Selection(Filter.ALL, Order.NATURAL, Long.MAX_VALUE, Retained.WHOLE, () -> true);

    /** Bounds on a key's revisions, all inclusive. */
    public record Filter(
            long minModRevision,
            long maxModRevision,
            long minCreateRevision,
            long maxCreateRevision) {

        public static final Filter ALL = new Filter(0, Long.MAX_VALUE, 0, Long.MAX_VALUE);

        public boolean holds(Version version) {
            return version.modRevision() >= minModRevision
                    && version.modRevision() <= maxModRevision
                    && version.createRevision() >= minCreateRevision
                    && version.createRevision() <= maxCreateRevision;
        }

        void write(RowWriter to) {
            to.varint(minModRevision).varint(maxModRevision);
            to.varint(minCreateRevision).varint(maxCreateRevision);
        }

        static Filter read(RowReader from) {
            return new Filter(from.varint(), from.varint(), from.varint(), from.varint());
        }
    }

    /** The property to sort keys by. The log stores ordinals, so never reorder these constants. */
    public enum SortBy {
        KEY(Comparator.comparing(KeyVersion::key)),
        VERSION(Comparator.comparingLong(found -> found.version().version())),
        CREATE_REVISION(Comparator.comparingLong(found -> found.version().createRevision())),
        MOD_REVISION(Comparator.comparingLong(found -> found.version().modRevision())),
        VALUE(Comparator.comparing(found -> found.version().value()));

        private final Comparator<KeyVersion> comparator;

        SortBy(Comparator<KeyVersion> comparator) {
            this.comparator = comparator;
        }
    }

    /** The direction of a sort. The log stores ordinals, so never reorder the constants. */
    public enum Direction {
        ASCENDING,
        DESCENDING
    }

    /** A sort order. Ties are broken by the bytes of the keys. */
    public record Order(SortBy by, Direction direction) {

        /** Ascending by key, as the store returns them. */
        public static final Order NATURAL = new Order(SortBy.KEY, Direction.ASCENDING);

        public Comparator<KeyVersion> comparator() {
            Comparator<KeyVersion> chosen =
                    switch (direction) {
                        case ASCENDING -> by.comparator;
                        case DESCENDING -> by.comparator.reversed();
                    };
            return chosen.thenComparing(SortBy.KEY.comparator);
        }

        /** Whether this order needs a sort, because it is not the store's order of keys. */
        public boolean isSorted() {
            return !equals(NATURAL);
        }

        RowWriter write(RowWriter to) {
            return to.choice(by).choice(direction);
        }

        static Order read(RowReader from) {
            SortBy by = from.choice(SortBy.values(), "sort");
            return new Order(by, from.choice(Direction.values(), "direction"));
        }
    }

    /** Whether the reader wants the values. If not, the values that it gets may be empty. */
    public enum Retained {
        WHOLE,
        /** Keeps each key and its metadata, but not its value. */
        WITHOUT_VALUE
    }
}
