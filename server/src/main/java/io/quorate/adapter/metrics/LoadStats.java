package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Timer;

import java.util.concurrent.TimeUnit;

/**
 * The work that a node has done since its start.
 *
 * @param syncs the fsyncs of the journal
 */
public record LoadStats(Kind reads, Kind writes, Kind syncs) {

    /**
     * The totals for reads, for writes or for fsyncs.
     *
     * @param count the number of operations
     * @param responses the number of responses; a pipelined one covers several operations
     * @param seconds the total latency of these responses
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
