package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;

import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * An in-memory index for {@link KeyCounter}: the key counts of some disjoint segments of one store,
 * at one revision. Thread-safe.
 */
public final class RangeCounts {

    record Segment(KeySpan span, long keys) {}

    /** The key counts of subranges at one revision, by start key. The map is never changed. */
    record Segments(long revision, NavigableMap<Bytes, Segment> byStart) {}

    private Segments newest = new Segments(0, new TreeMap<>());

    synchronized Segments newest() {
        return newest;
    }

    synchronized void offer(Segments segments) {
        if (segments.revision() >= newest.revision()) newest = segments;
    }
}
