package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Timer;

import java.util.concurrent.TimeUnit;

/**
 * The totals of a node's reads, writes or fsyncs since its start. {@code count} counts operations,
 * and may exceed {@code responses}, because one pipelined response covers several operations.
 * {@code seconds} is the total latency of the responses.
 */
public record LoadStats(long count, long responses, double seconds) {

    static final LoadStats NONE = new LoadStats(0, 0, 0);

    static LoadStats of(long count, Timer responses) {
        return new LoadStats(count, responses.count(), responses.totalTime(TimeUnit.SECONDS));
    }

    LoadStats plus(LoadStats other) {
        return new LoadStats(
                count + other.count, responses + other.responses, seconds + other.seconds);
    }
}
