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
 * Rows as a replica stores them.
 *
 * @param next the first key of which the page says nothing, if it was cut short
 * @param seen that replica's clock. It tells what a missing row means
 */
public record RowPage(SortedMap<Bytes, Row> rows, Optional<Bytes> next, DotSet seen) {

    /** A row as it is merged. */
    public Row filled(Bytes key) {
        return rows.getOrDefault(key, Row.NONE).fill(seen.base());
    }

    /** Where the shortest of some pages of one span ends. */
    public static Optional<Bytes> end(Collection<RowPage> pages) {
        return pages.stream().flatMap(page -> page.next.stream()).min(Comparator.naturalOrder());
    }

    /** The keys that any of them has, as far as all of them reach. */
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
