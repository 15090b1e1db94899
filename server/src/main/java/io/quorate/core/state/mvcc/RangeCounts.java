package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;

import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * An index for {@link KeyCounter}: how many keys some disjoint segments of one store had at one
 * revision. It is only in memory. Safe to share between threads.
 */
public final class RangeCounts {

    record Segment(KeySpan span, long keys) {}

    /**
     * @param byStart nothing changes it
     */
    record Segments(long revision, NavigableMap<Bytes, Segment> byStart) {}

    private Segments newest = new Segments(0, new TreeMap<>());

    synchronized Segments newest() {
        return newest;
    }

    synchronized void offer(Segments segments) {
        if (segments.revision() >= newest.revision()) newest = segments;
    }
}
