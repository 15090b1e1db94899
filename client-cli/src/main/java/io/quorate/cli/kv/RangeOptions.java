package io.quorate.cli.kv;

import io.quorate.client.RangeQuery;
import io.quorate.client.RangeQuery.Direction;
import io.quorate.client.RangeQuery.Revisions;
import io.quorate.client.RangeQuery.SortBy;

import picocli.CommandLine.Option;

/** The options of {@code kvctl range} that sort the keys, and filter them by revision. */
public final class RangeOptions {

    public enum By {
        key(SortBy.KEY),
        version(SortBy.VERSION),
        create(SortBy.CREATE_REVISION),
        mod(SortBy.MOD_REVISION),
        value(SortBy.VALUE);

        private final SortBy onWire;

        By(SortBy onWire) {
            this.onWire = onWire;
        }
    }

    public enum Order {
        asc,
        desc
    }

    @Option(
            names = "--sort-by",
            paramLabel = "WHAT",
            description =
                    "What to sort by: key, value, version, or the revision that created"
                            + " (create) or last changed (mod) the key. Default: ${DEFAULT-VALUE}")
    private By sortBy = By.key;

    @Option(
            names = "--order",
            paramLabel = "asc|desc",
            description = "Sort ascending or descending. Default: ${DEFAULT-VALUE}")
    private Order order = Order.asc;

    @Option(
            names = "--min-mod-revision",
            paramLabel = "R",
            description = "Only keys whose last change was at revision R or later.")
    private long minMod;

    @Option(
            names = "--max-mod-revision",
            paramLabel = "R",
            description =
                    "Only keys whose last change was at revision R or earlier. Default: 0,"
                            + " which means no bound")
    private long maxMod;

    @Option(
            names = "--min-create-revision",
            paramLabel = "R",
            description = "Only keys that were created at revision R or later.")
    private long minCreate;

    @Option(
            names = "--max-create-revision",
            paramLabel = "R",
            description =
                    "Only keys that were created at revision R or earlier. Default: 0, which"
                            + " means no bound")
    private long maxCreate;

    /**
     * Adds the sort order and revision filters to a query.
     *
     * @throws IllegalArgumentException if a revision is negative
     */
    RangeQuery of(RangeQuery whole) {
        return sorted(whole, sortBy, order)
                .within(new Revisions(minMod, maxMod, minCreate, maxCreate));
    }

    public static RangeQuery sorted(RangeQuery range, By by, Order order) {
        Direction direction = order == Order.asc ? Direction.ASCENDING : Direction.DESCENDING;
        return range.sortedBy(by.onWire, direction);
    }
}
