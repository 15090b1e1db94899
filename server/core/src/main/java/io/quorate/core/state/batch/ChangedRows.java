package io.quorate.core.state.batch;

import io.quorate.core.Bytes;
import io.quorate.core.state.row.EmptyRanges;
import io.quorate.core.state.row.VersionRow;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The changed rows of LATEST (the table of current versions), looked up by key. The live rows are
 * sorted only when a scan first needs them, because most log entries never scan.
 */
final class ChangedRows {

    /** Above this many rows, the map is replaced instead of cleared, because clearing is slow. */
    private static final int REUSED_ROWS_MAX = 1_024;

    private Map<Bytes, Optional<VersionRow>> rows = new LinkedHashMap<>();
    private final NavigableMap<Bytes, VersionRow> live = new TreeMap<>();
    private boolean isOrdered;

    void clear() {
        if (rows.size() > REUSED_ROWS_MAX) rows = new LinkedHashMap<>();
        else rows.clear();
        live.clear();
        isOrdered = false;
    }

    boolean has(Bytes row) {
        return rows.containsKey(row);
    }

    /**
     * How a row was changed: empty if it was not changed, an empty inner optional if it was
     * removed, or else its new content.
     */
    Optional<Optional<VersionRow>> get(Bytes row) {
        return Optional.ofNullable(rows.get(row));
    }

    /** Changes a row; an empty value removes it. */
    void set(Bytes row, Optional<VersionRow> made) {
        rows.put(row, made);
        if (isOrdered) order(row, made);
    }

    private void order(Bytes row, Optional<VersionRow> made) {
        if (made.isPresent()) live.put(row, made.get());
        else live.remove(row);
    }

    /** All changed rows, in the order of their first change. */
    Map<Bytes, Optional<VersionRow>> all() {
        return rows;
    }

    /** The changed rows in a range that still exist, ascending. Do not write while iterating. */
    Iterator<Map.Entry<Bytes, VersionRow>> live(EmptyRanges.Span span) {
        if (!isOrdered) rows.forEach(this::order);
        isOrdered = true;
        return live.subMap(span.from(), span.to()).entrySet().iterator();
    }
}
