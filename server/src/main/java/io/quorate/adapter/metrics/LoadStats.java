package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Timer;

import java.util.concurrent.TimeUnit;

/** The work that a node has done since its start. {@code syncs} are the journal's fsyncs. */
public record LoadStats(Kind reads, Kind writes, Kind syncs) {

    /**
     * The totals for reads, writes or fsyncs. {@code count} counts operations, and may exceed
     * {@code responses}, because one pipelined response covers several operations. {@code seconds}
     * is the total latency of the responses.
     */
    public record Kind(long count, long responses, double seconds) {

        static final Kind NONE = new Kind(0, 0, 0);

        static Kind of(long count, Timer responses) {
            return new Kind(count, responses.count(), responses.totalTime(TimeUnit.SECONDS));
        }

        Kind plus(Kind other) {
            return new Kind(
                    count + other.count, responses + other.responses, seconds + other.seconds);
        }
    }
}
