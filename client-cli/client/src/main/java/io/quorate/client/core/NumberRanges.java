package io.quorate.client.core;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/** Sets of numbers, stored as flat lists of half-open ranges: start, end, start, end. */
final class NumberRanges {

    private NumberRanges() {}

    /** The union of two lists of ranges, as the fewest possible ranges, in ascending order. */
    static List<Long> union(List<Long> one, List<Long> other) {
        var ends = new TreeMap<Long, Long>();
        for (List<Long> bounds : List.of(one, other)) {
            if (bounds.size() % 2 != 0) throw new IllegalArgumentException("a run has no end");
            for (int i = 0; i < bounds.size(); i += 2) {
                ends.merge(bounds.get(i), bounds.get(i + 1), Math::max);
            }
        }
        List<Long> union = new ArrayList<>();
        ends.forEach((from, to) -> {
            int last = union.size() - 1;
            if (last < 0 || from > union.get(last)) Collections.addAll(union, from, to);
            else union.set(last, Math.max(to, union.get(last)));
        });
        return List.copyOf(union);
    }
}
