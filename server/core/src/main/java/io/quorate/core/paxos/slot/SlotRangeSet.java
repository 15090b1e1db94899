package io.quorate.core.paxos.slot;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A set of slots, stored as maximal ranges. */
public final class SlotRangeSet {

    private final TreeMap<Long, Long> lastByFirst = new TreeMap<>();

    public void add(long first, long last) {
        if (first > last) return;
        Map.Entry<Long, Long> before = lastByFirst.floorEntry(first);
        long from = before != null && before.getValue() >= first - 1 ? before.getKey() : first;
        long to = contiguousThrough(last + 1);
        lastByFirst.subMap(from, true, to, true).clear();
        lastByFirst.put(from, to);
    }

    /**
     * The last slot of the unbroken run that starts at {@code slot}. Returns {@code slot - 1} if
     * the set does not contain {@code slot}.
     */
    public long contiguousThrough(long slot) {
        Map.Entry<Long, Long> range = lastByFirst.floorEntry(slot);
        return range == null ? slot - 1 : Math.max(slot - 1, range.getValue());
    }

    /** The highest slot up to this one that is not in the set. */
    public long lastMissing(long slot) {
        return contiguousThrough(slot) < slot ? slot : lastByFirst.floorKey(slot) - 1;
    }

    /** Removes the ranges that end at or before a slot. */
    public void removeThrough(long slot) {
        while (!lastByFirst.isEmpty() && lastByFirst.firstEntry().getValue() <= slot)
            lastByFirst.pollFirstEntry();
    }

    /** The lowest ranges, ascending. */
    public List<SlotRange> lowest(int countMax) {
        var ranges = new ArrayList<SlotRange>();
        for (Map.Entry<Long, Long> range : lastByFirst.entrySet()) {
            if (ranges.size() == countMax) break;
            ranges.add(new SlotRange(range.getKey(), range.getValue()));
        }
        return ranges;
    }
}
