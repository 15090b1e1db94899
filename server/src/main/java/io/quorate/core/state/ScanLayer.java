package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.state.EmptyStretches.Span;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The rows of one layer of {@link LiveRows} that no later layer has changed, during one scan.
 *
 * <p>A scan also reads rows that it never returns, and that the entry's {@link Budget} therefore does
 * not count: those that a later layer hides, and the one after the place where it stops. So it
 * notes where it has read them, and later scans of the same entry do not read them again.
 */
final class ScanLayer {

    private final Function<Span, Iterator<Map.Entry<Bytes, VersionRow>>> source;
    private final Predicate<Bytes> isChangedLater;
    private final EmptyStretches passed;
    private final BatchWork work;
    private final ArrayDeque<Span> spans;
    private Optional<Iterator<Map.Entry<Bytes, VersionRow>>> rows = Optional.empty();
    private Optional<Map.Entry<Bytes, VersionRow>> ahead = Optional.empty();

    /** Where the search for the next row begins, or began. */
    private Bytes from;

    /**
     * @param source opens the layer's rows in a span
     * @param passed where earlier scans of this entry found nothing to return
     */
    ScanLayer(
            Span range,
            Function<Span, Iterator<Map.Entry<Bytes, VersionRow>>> source,
            Predicate<Bytes> isChangedLater,
            EmptyStretches passed,
            BatchWork work) {
        this.source = source;
        this.isChangedLater = isChangedLater;
        this.passed = passed;
        this.work = work;
        this.spans = new ArrayDeque<>(passed.around(range.from(), range.to()));
        this.from = spans.isEmpty() ? range.to() : spans.peek().from();
    }

    boolean isOver() {
        return spans.isEmpty();
    }

    /** No further row of this layer is lower than this. */
    Bytes lowest() {
        return ahead.isPresent() ? ahead.get().getKey() : from;
    }

    /**
     * Takes the row at {@link #lowest} if it is known. Otherwise only searches for the next one.
     */
    Optional<Map.Entry<Bytes, VersionRow>> step() {
        var taken = ahead;
        ahead = Optional.empty();
        if (taken.isPresent()) from = EmptyStretches.behind(taken.get().getKey());
        else search(spans.element());
        return taken;
    }

    private void search(Span span) {
        if (rows.isEmpty()) rows = Optional.of(source.apply(span));
        long hidden = 0;
        while (ahead.isEmpty() && rows.get().hasNext()) {
            var next = rows.get().next();
            work.look(size(next));
            if (isChangedLater.test(next.getKey())) hidden += BatchWork.asRemovedRows(size(next));
            else ahead = Optional.of(next);
        }
        passed.found(from, ahead.isPresent() ? lowest() : span.to(), hidden);
        if (ahead.isPresent()) return;
        rows = Optional.empty();
        spans.remove();
        if (!isOver()) from = spans.element().from();
    }

    /** Ends the scan before the end of its range. */
    void stop() {
        ahead.ifPresent(
                row -> passed.found(from, row.getKey(), BatchWork.asRemovedRows(size(row))));
    }

    private static int size(Map.Entry<Bytes, VersionRow> row) {
        return row.getKey().size() + row.getValue().size();
    }
}
