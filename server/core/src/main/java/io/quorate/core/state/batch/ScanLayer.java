package io.quorate.core.state.batch;

import io.quorate.core.Bytes;
import io.quorate.core.state.row.BatchCost;
import io.quorate.core.state.row.EmptyRanges;
import io.quorate.core.state.row.EmptyRanges.Span;
import io.quorate.core.state.row.VersionRow;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Iterates over one layer of {@link LiveRows}: the store, the batch's changes or the log entry's
 * changes. It skips the rows that a later layer has changed.
 *
 * <p>The log entry's {@code EntryBudget} counts only the rows that a scan returns. Skipping rows
 * and reading one row ahead also take time, and the budget does not limit that. To avoid repeating
 * this work, a scan records the key ranges in which it found nothing to return. Later scans for the
 * same log entry skip those ranges.
 */
final class ScanLayer {

    private final Function<Span, Iterator<Map.Entry<Bytes, VersionRow>>> source;
    private final Predicate<Bytes> isChangedLater;
    private final EmptyRanges skipped;
    private final BatchCost cost;
    private final ArrayDeque<Span> spans;
    private Optional<Iterator<Map.Entry<Bytes, VersionRow>>> rows = Optional.empty();
    private Optional<Map.Entry<Bytes, VersionRow>> lookahead = Optional.empty();

    /** The key at which the current search for the next row starts. */
    private Bytes from;

    /**
     * @param source opens an iterator over the layer's rows in a key range
     * @param skipped the key ranges to skip, because earlier scans for the same log entry found no
     *     rows to return in them
     */
    ScanLayer(
            Span range,
            Function<Span, Iterator<Map.Entry<Bytes, VersionRow>>> source,
            Predicate<Bytes> isChangedLater,
            EmptyRanges skipped,
            BatchCost cost) {
        this.source = source;
        this.isChangedLater = isChangedLater;
        this.skipped = skipped;
        this.cost = cost;
        this.spans = new ArrayDeque<>(skipped.spansToScan(range.from(), range.to()));
        this.from = spans.isEmpty() ? range.to() : spans.peek().from();
    }

    boolean isExhausted() {
        return spans.isEmpty();
    }

    /** A lower bound on the keys of the rows that this scan has not returned yet. */
    Bytes lowest() {
        return lookahead.isPresent() ? lookahead.get().getKey() : from;
    }

    /**
     * Advances the scan by one step. If the previous step found a row, returns that row. Otherwise
     * searches for the next row, keeps it for the next step, and returns empty.
     */
    Optional<Map.Entry<Bytes, VersionRow>> step() {
        var taken = lookahead;
        lookahead = Optional.empty();
        if (taken.isPresent()) from = taken.get().getKey().successor();
        else search(spans.element());
        return taken;
    }

    private void search(Span span) {
        if (rows.isEmpty()) rows = Optional.of(source.apply(span));
        long hidden = 0;
        while (lookahead.isEmpty() && rows.get().hasNext()) {
            var next = rows.get().next();
            cost.countRow(size(next));
            if (isChangedLater.test(next.getKey())) hidden += BatchCost.asTombstones(size(next));
            else lookahead = Optional.of(next);
        }
        skipped.markEmpty(from, lookahead.isPresent() ? lowest() : span.to(), hidden);
        if (lookahead.isPresent()) return;
        rows = Optional.empty();
        spans.remove();
        if (!isExhausted()) from = spans.element().from();
    }

    /** Ends the scan before the end of its range. */
    void stop() {
        lookahead.ifPresent(
                row -> skipped.markEmpty(from, row.getKey(), BatchCost.asTombstones(size(row))));
    }

    private static int size(Map.Entry<Bytes, VersionRow> row) {
        return row.getKey().size() + row.getValue().size();
    }
}
