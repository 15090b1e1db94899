package io.quorate.core.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A set of slots, stored as maximal ranges. */
final class Spans {

    private final TreeMap<Long, Long> lastByFirst = new TreeMap<>();

    void add(long first, long last) {
        if (first > last) return;
        Map.Entry<Long, Long> before = lastByFirst.floorEntry(first);
        long from = before != null && before.getValue() >= first - 1 ? before.getKey() : first;
        long to = reachFrom(last + 1);
        lastByFirst.subMap(from, true, to, true).clear();
        lastByFirst.put(from, to);
    }

    /**
     * The last slot up to which all from this one on are in the set; the one before if it is not.
     */
    long reachFrom(long slot) {
        Map.Entry<Long, Long> span = lastByFirst.floorEntry(slot);
        return span == null ? slot - 1 : Math.max(slot - 1, span.getValue());
    }

    /** The highest slot up to this one that is not in the set. */
    long lastMissing(long slot) {
        return reachFrom(slot) < slot ? slot : lastByFirst.floorKey(slot) - 1;
    }

    /** Removes the ranges that end at or before a slot. */
    void forgetThrough(long slot) {
        while (!lastByFirst.isEmpty() && lastByFirst.firstEntry().getValue() <= slot)
            lastByFirst.pollFirstEntry();
    }

    /** The lowest ranges, ascending. */
    List<Span> lowest(int countMax) {
        var spans = new ArrayList<Span>();
        for (Map.Entry<Long, Long> span : lastByFirst.entrySet()) {
            if (spans.size() == countMax) break;
            spans.add(new Span(span.getKey(), span.getValue()));
        }
        return spans;
    }
}
