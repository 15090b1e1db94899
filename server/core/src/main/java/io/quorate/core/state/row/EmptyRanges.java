package io.quorate.core.state.row;

import io.quorate.core.Bytes;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Caches key ranges of a column family that hold only tombstones and were expensive to scan. The
 * database keeps deleted rows while an open view needs them, and every scan must step over them.
 * With this cache, only the first scan does. The cache never changes a scan's result, so it may
 * differ between replicas.
 */
public final class EmptyRanges {

    /** The fewest tombstones that a range must hold to be cached as empty. */
    static final int REMOVED_MIN = StoreCursor.SKIPS_PER_SEEK;

    /** How many ranges are cached. Those with the most tombstones are kept. */
    private static final int RANGES_MAX = 256;

    /** A range without live rows: its exclusive end, and about how many tombstones it contains. */
    private record EmptyRange(Bytes end, long removed) {}

    /** A range of row keys. The end is exclusive. */
    public record Span(Bytes from, Bytes to) {}

    private final ColumnFamily family;
    private final NavigableMap<Bytes, EmptyRange> ranges = new TreeMap<>();

    public EmptyRanges(ColumnFamily family) {
        this.family = family;
    }

    ColumnFamily family() {
        return family;
    }

    public void clear() {
        ranges.clear();
    }

    /** Records that a range of the store has no rows, merging it with ranges that it touches. */
    public void markEmpty(Bytes from, Bytes to, long removed) {
        if (removed < REMOVED_MIN || from.compareTo(to) >= 0) return;
        Bytes begin = from;
        Bytes end = to;
        long all = removed;
        for (var other = ranges.floorEntry(to);
                other != null && other.getValue().end().compareTo(from) >= 0;
                other = ranges.floorEntry(to)) {
            ranges.remove(other.getKey());
            if (other.getKey().compareTo(begin) < 0) begin = other.getKey();
            if (other.getValue().end().compareTo(end) > 0) end = other.getValue().end();
            all += other.getValue().removed();
        }
        ranges.put(begin, new EmptyRange(end, all));
        if (ranges.size() > RANGES_MAX) evictSmallest();
    }

    private void evictSmallest() {
        var least =
                Comparator.comparingLong(
                        (Map.Entry<Bytes, EmptyRange> of) -> of.getValue().removed());
        ranges.entrySet().stream().min(least).ifPresent(of -> ranges.remove(of.getKey()));
    }

    /** Records that a row was written, and splits the empty range that contains it. */
    public void markFilled(Bytes row) {
        var range = ranges.floorEntry(row);
        if (range == null || range.getValue().end().compareTo(row) <= 0) return;
        ranges.remove(range.getKey());
        long half = range.getValue().removed() / 2;
        if (half < REMOVED_MIN) return;
        if (!range.getKey().equals(row)) ranges.put(range.getKey(), new EmptyRange(row, half));
        Bytes successor = row.successor();
        Bytes end = range.getValue().end();
        if (successor.compareTo(end) < 0) ranges.put(successor, new EmptyRange(end, half));
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** The parts of a range that are not known to be empty. */
    public List<Span> spansToScan(Bytes from, Bytes to) {
        List<Span> spans = new ArrayList<>();
        Bytes next = from;
        var before = ranges.floorEntry(from);
        if (before != null && before.getValue().end().compareTo(from) > 0) {
            next = before.getValue().end();
        }
        for (var each : ranges.subMap(from, false, to, false).entrySet()) {
            if (next.compareTo(each.getKey()) < 0) spans.add(new Span(next, each.getKey()));
            next = each.getValue().end();
        }
        if (next.compareTo(to) < 0) spans.add(new Span(next, to));
        return spans;
    }
}
