package io.quorate.simulation.check;

import java.util.Map;
import java.util.TreeMap;

/** The highest revision that callers knew of at each moment. */
final class AcknowledgedRevisions {

    private final TreeMap<Long, Long> highestFrom = new TreeMap<>();

    /** The highest revision that any response has shown. */
    long highest() {
        return highestFrom.isEmpty() ? 0 : highestFrom.lastEntry().getValue();
    }

    /** A response has shown a revision. */
    void acknowledge(long nowNanos, long revision) {
        if (revision > highest()) highestFrom.put(nowNanos, revision);
    }

    /** The highest that any response had shown before a moment. */
    long highestBefore(long nanos) {
        Map.Entry<Long, Long> last = highestFrom.lowerEntry(nanos);
        return last == null ? 0 : last.getValue();
    }
}
