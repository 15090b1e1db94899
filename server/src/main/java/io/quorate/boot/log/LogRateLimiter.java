package io.quorate.boot.log;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Limits how often each kind of log line appears. Any thread may use it. */
final class LogRateLimiter {

    /** The most lines of one kind in each period. */
    static final int LINES_MAX = 5;

    static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How many kinds of lines are tracked. Beyond that, the least recently used is forgotten. */
    private static final int KINDS_MAX = 256;

    private static final class Period {
        private long beginNanos;
        private int lines;
        private long suppressed;
    }

    private final Map<String, Period> periods = new LinkedHashMap<>(16, 0.75f, true);
    private long suppressed;

    /**
     * Counts a line against its kind's limit. Returns empty if the line must be suppressed, or else
     * how many of its kind were suppressed since the last one.
     */
    synchronized OptionalLong admit(String kind, long nowNanos) {
        Period period = periods.computeIfAbsent(kind, _ -> new Period());
        if (periods.size() > KINDS_MAX) periods.remove(periods.keySet().iterator().next());
        if (period.lines == 0 || nowNanos - period.beginNanos >= PERIOD_NANOS) {
            period.beginNanos = nowNanos;
            period.lines = 0;
        }
        if (period.lines == LINES_MAX) {
            period.suppressed++;
            suppressed++;
            return OptionalLong.empty();
        }
        period.lines++;
        long before = period.suppressed;
        period.suppressed = 0;
        return OptionalLong.of(before);
    }

    synchronized long suppressed() {
        return suppressed;
    }
}
