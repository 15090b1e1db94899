package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.state.mvcc.RangeCounts.Segment;
import io.quorate.core.state.mvcc.RangeCounts.Segments;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.ObjIntConsumer;

/**
 * Counts the keys of a range in one view. A scan caches the key count of each segment (subrange) in
 * {@link RangeCounts}. A later count updates the cached counts from CHANGES (the table of changes
 * by revision), and scans only the keys outside the cached segments. So writes need not maintain
 * this cache.
 *
 * @param revision the view's revision
 * @param compacted the first revision whose changes the view has
 * @param isWanted false cancels the count, whose result is then meaningless
 */
record KeyCounter(
        StoreView view,
        long revision,
        long compacted,
        RangeCounts counts,
        BooleanSupplier isWanted) {

    static final int SEGMENT_KEYS = 1_024;

    /**
     * The most subranges whose key counts are cached. Each has two boundary keys of at most {@code
     * BOUND_BYTES_MAX} bytes, so the cached keys take at most half a megabyte.
     */
    private static final int SEGMENTS_MAX = 1_024;

    private static final int BOUND_BYTES_MAX = 256;

    long count(KeySpan span, long at) {
        long newest = countNewest(span);
        if (at == revision) return newest;
        long[] growth = {0};
        boolean isReplayed =
                replay(at, newest, (row, by) -> growth[0] += span.contains(row) ? by : 0);
        return isReplayed ? newest - growth[0] : scanPast(span, at);
    }

    private long countNewest(KeySpan span) {
        try (StoreCursor rows = view.cursor(ColumnFamily.LATEST, span.from(), span.to())) {
            int few = rows.advance(SEGMENT_KEYS);
            if (!rows.isValid()) return few;
        }
        NavigableMap<Bytes, Segment> segments = updated(counts.newest());
        if (segments.size() == SEGMENTS_MAX)
            segments.values().removeIf(its -> !its.span().overlaps(span));
        long keys = 0;
        Bytes next = span.from();
        for (Segment known : List.copyOf(segments.subMap(span.from(), span.to()).values())) {
            if (known.span().to().compareTo(span.to()) > 0) break;
            keys += scan(new KeySpan(next, known.span().from()), segments) + known.keys();
            next = known.span().to();
        }
        keys += scan(new KeySpan(next, span.to()), segments);
        if (isWanted.getAsBoolean()) counts.offer(new Segments(revision, segments));
        return keys;
    }

    /**
     * Brings the cached key count of each subrange up to the revision being read. Drops subranges
     * that have grown too large.
     */
    private NavigableMap<Bytes, Segment> updated(Segments known) {
        NavigableMap<Bytes, Segment> segments = new TreeMap<>(known.byStart());
        ObjIntConsumer<Bytes> grow =
                (row, by) -> {
                    var before = segments.floorEntry(row);
                    if (before == null || !before.getValue().span().contains(row)) return;
                    Segment its = before.getValue();
                    segments.put(before.getKey(), new Segment(its.span(), its.keys() + by));
                };
        long keys = segments.values().stream().mapToLong(Segment::keys).sum();
        if (!replay(known.revision(), keys, grow)) segments.clear();
        segments.values().removeIf(its -> its.keys() > 2 * SEGMENT_KEYS);
        return segments;
    }

    /** Counts a range's keys without reading values, and caches the counts of its subranges. */
    private long scan(KeySpan gap, NavigableMap<Bytes, Segment> segments) {
        if (gap.from().equals(gap.to())) return 0;
        long keys = 0;
        try (StoreCursor rows = view.cursor(ColumnFamily.LATEST, gap.from(), gap.to())) {
            for (Bytes from = gap.from(); rows.isValid() && isWanted.getAsBoolean(); ) {
                int some = rows.advance(SEGMENT_KEYS);
                Bytes to = rows.isValid() ? rows.key() : gap.to();
                add(new Segment(new KeySpan(from, to), some), segments);
                keys += some;
                from = to;
            }
        }
        return keys;
    }

    private static void add(Segment segment, NavigableMap<Bytes, Segment> segments) {
        KeySpan span = segment.span();
        var before = segments.lowerEntry(span.to());
        if (segments.size() < SEGMENTS_MAX
                && Math.max(span.from().size(), span.to().size()) <= BOUND_BYTES_MAX
                && (before == null || !before.getValue().span().overlaps(span)))
            segments.put(span.from(), segment);
    }

    /**
     * Reports each key that was created (1) or deleted (-1) after revision {@code since}, up to the
     * store view's revision. Returns false if {@code since} is newer than the view, or compacted.
     *
     * @param rowsMax the most changes to replay; beyond that, a scan is quicker
     * @return whether all changes were reported
     */
    private boolean replay(long since, long rowsMax, ObjIntConsumer<Bytes> grow) {
        if (since == revision) return true;
        if (since > revision || since + 1 < compacted || revision - since > rowsMax) return false;
        Bytes from = RowLayout.change(ChangeId.first(since + 1));
        Bytes to = RowLayout.change(ChangeId.first(revision + 1));
        try (StoreCursor changes = view.cursor(ColumnFamily.CHANGES, from, to)) {
            for (long rows = 0; changes.isValid(); rows++, changes.next()) {
                if (rows == rowsMax || isGivenUp(rows)) return false;
                Bytes row = RowLayout.changedKey(changes.value());
                Bytes superseded = RowLayout.supersededVersion(changes.value());
                if (superseded.isEmpty()) grow.accept(row, 1);
                else if (VersionRow.headOf(superseded).deleted()) grow.accept(row, -1);
            }
        }
        return true;
    }

    private long scanPast(KeySpan span, long at) {
        long keys = 0;
        try (var past = new HistoricalKeys(view, span, at)) {
            while (!isGivenUp(keys) && past.next().isPresent()) keys++;
        }
        return keys;
    }

    private boolean isGivenUp(long rows) {
        return rows % SEGMENT_KEYS == 0 && !isWanted.getAsBoolean();
    }
}
