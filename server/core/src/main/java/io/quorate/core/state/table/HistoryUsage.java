package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * How many bytes of history a group keeps. They are counted in spans of revisions, so that a
 * compaction subtracts them without reading the history. A span counts until all of it is
 * compacted.
 *
 * @param bytes the sum over all spans
 * @param closed the spans that no longer grow, oldest first
 * @param open the newest span
 */
record HistoryUsage(long bytes, List<Span> closed, Span open) {

    /** The bytes of the changes after the span before, up to a revision. */
    record Span(long lastRevision, long bytes) {}

    static final HistoryUsage NONE = new HistoryUsage(0, List.of(), new Span(0, 0));

    /** A span is closed once it has this fraction of all bytes. */
    private static final int SPANS_PER_TOTAL = 64;

    /** Bounds the row. At this number, neighbours are merged. */
    static final int CLOSED_SPANS_MAX = 2 * SPANS_PER_TOTAL;

    /** This usage with one more change, whose revision is not below that of any earlier one. */
    HistoryUsage plus(long revision, long more) {
        if (open.bytes() <= bytes / SPANS_PER_TOTAL || revision == open.lastRevision())
            return new HistoryUsage(bytes + more, closed, new Span(revision, open.bytes() + more));
        var spans = new ArrayList<>(closed.size() < CLOSED_SPANS_MAX ? closed : mergedInPairs());
        spans.add(open);
        return new HistoryUsage(bytes + more, spans, new Span(revision, more));
    }

    private List<Span> mergedInPairs() {
        List<Span> merged = new ArrayList<>();
        for (int i = 1; i < closed.size(); i += 2) {
            Span later = closed.get(i);
            merged.add(new Span(later.lastRevision(), closed.get(i - 1).bytes() + later.bytes()));
        }
        return merged;
    }

    /** This usage without the spans that end at or before a revision. */
    HistoryUsage compacted(long revision) {
        if (open.lastRevision() <= revision) return NONE;
        return of(closed.stream().filter(span -> span.lastRevision() > revision).toList(), open);
    }

    private static HistoryUsage of(List<Span> closed, Span open) {
        return new HistoryUsage(
                closed.stream().mapToLong(Span::bytes).sum() + open.bytes(), closed, open);
    }

    Bytes encode() {
        var to = new RowWriter(16 * (closed.size() + 1));
        Consumer<Span> write = span -> to.varint(span.lastRevision()).varint(span.bytes());
        to.list(closed, write);
        write.accept(open);
        return to.done();
    }

    static HistoryUsage decode(Bytes row) {
        return RowReader.decode(
                row,
                "the history's usage",
                from -> {
                    Supplier<Span> read = () -> new Span(from.varint(), from.varint());
                    return of(from.list(read), read.get());
                });
    }
}
