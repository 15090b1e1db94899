package io.quorate.core.access;

import io.quorate.core.Bytes;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** An immutable index of the key ranges of one keyspace on which a user has one right. */
final class GrantedKeys {

    private final Right right;
    private final int keyspace;

    /** Maps the start of each range to its exclusive end; an empty end means no bound. */
    private final NavigableMap<Bytes, Bytes> ranges = new TreeMap<>();

    GrantedKeys(Right right, int keyspace, List<List<Grant>> roles) {
        this.right = right;
        this.keyspace = keyspace;
        roles.stream()
                .flatMap(List::stream)
                .filter(grant -> grant.covers(right, keyspace, grant.start()))
                .sorted(Comparator.comparing(Grant::start))
                .forEachOrdered(this::add);
    }

    private void add(Grant next) {
        Map.Entry<Bytes, Bytes> last = ranges.lastEntry();
        if (last == null
                || (!last.getValue().isEmpty() && last.getValue().compareTo(next.start()) < 0))
            ranges.put(next.start(), next.endOrEmpty());
        else if (!reaches(last.getValue(), next.endOrEmpty()))
            ranges.put(last.getKey(), next.endOrEmpty());
    }

    private static boolean reaches(Bytes end, Bytes other) {
        return end.isEmpty() || (!other.isEmpty() && end.compareTo(other) >= 0);
    }

    boolean isOf(Right wanted, int in) {
        return right == wanted && keyspace == in;
    }

    /** Whether a whole range is granted. For an empty range, its start key is checked. */
    boolean contain(Bytes start, Bytes endOrEmpty) {
        Map.Entry<Bytes, Bytes> range = ranges.floorEntry(start);
        if (range == null) return false;
        Bytes end = range.getValue();
        return end.isEmpty() || (start.compareTo(end) < 0 && reaches(end, endOrEmpty));
    }

    boolean contain(Bytes key) {
        Map.Entry<Bytes, Bytes> range = ranges.floorEntry(key);
        return range != null && (range.getValue().isEmpty() || key.compareTo(range.getValue()) < 0);
    }
}
