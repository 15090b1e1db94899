package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Row;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A page of rows as one replica stores them.
 *
 * @param next the first key that the page does not cover, if it was cut short
 * @param seen the replica's version vector. A write that is in it but not in the rows was deleted
 *     or overwritten; any other missing write has not arrived yet
 */
public record RowPage(SortedMap<Bytes, Row> rows, Optional<Bytes> next, DotSet seen) {

    /** A key's row with its full causal context, ready to be merged. */
    public Row filled(Bytes key) {
        return rows.getOrDefault(key, Row.NONE).fill(seen.base());
    }

    /** The lowest key at which any of these pages was truncated; empty if all are complete. */
    public static Optional<Bytes> end(Collection<RowPage> pages) {
        return pages.stream().flatMap(page -> page.next.stream()).min(Comparator.naturalOrder());
    }

    /** The union of the pages' keys, limited to the key range that every page covers. */
    public static SortedSet<Bytes> keys(Collection<RowPage> pages) {
        var keys = new TreeSet<Bytes>();
        for (RowPage page : pages) keys.addAll(page.rows.keySet());
        return end(pages).map(keys::headSet).orElse(keys);
    }

    public int bytes() {
        int bytes = seen.bytes() + next.orElse(Bytes.EMPTY).size();
        for (var row : rows.entrySet()) bytes += row.getKey().size() + row.getValue().bytes();
        return bytes;
    }
}
