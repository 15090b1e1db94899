package io.quorate.core.command;

import io.quorate.core.command.Selection.Direction;
import io.quorate.core.command.Selection.Filter;
import io.quorate.core.command.Selection.Order;
import io.quorate.core.command.Selection.SortBy;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;

/**
 * The encoding of the order and the filter of a read: {@code sort, direction}, a byte each, and the
 * four bounds on revisions.
 */
final class SelectionCodec {

    /** The sort targets. The log stores positions in this list, so its order must not change. */
    private static final List<SortBy> SORTS =
            List.of(
                    SortBy.KEY,
                    SortBy.VERSION,
                    SortBy.CREATE_REVISION,
                    SortBy.MOD_REVISION,
                    SortBy.VALUE);

    private static final List<Direction> DIRECTIONS =
            List.of(Direction.ASCENDING, Direction.DESCENDING);

    private SelectionCodec() {}

    static void write(RowWriter to, Filter filter, Order order) {
        to.unsignedByte(SORTS.indexOf(order.by()))
                .unsignedByte(DIRECTIONS.indexOf(order.direction()))
                .varint(filter.minModRevision())
                .varint(filter.maxModRevision())
                .varint(filter.minCreateRevision())
                .varint(filter.maxCreateRevision());
    }

    static Order readOrder(RowReader from) {
        int by = from.unsignedByte();
        if (by >= SORTS.size()) throw from.malformed("has the unknown sort " + by);
        int direction = from.unsignedByte();
        if (direction >= DIRECTIONS.size()) {
            throw from.malformed("has the unknown direction " + direction);
        }
        return new Order(SORTS.get(by), DIRECTIONS.get(direction));
    }

    static Filter readFilter(RowReader from) {
        return new Filter(from.varint(), from.varint(), from.varint(), from.varint());
    }
}
