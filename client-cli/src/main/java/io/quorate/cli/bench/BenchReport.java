package io.quorate.cli.bench;

import org.HdrHistogram.Histogram;

import java.util.SortedMap;
import java.util.function.ObjDoubleConsumer;

/**
 * The result of a benchmark run.
 *
 * @param nanos how long the measurement took
 * @param latencies the latencies of the requests that succeeded, in nanoseconds
 * @param errors how many requests failed, by kind of error
 */
public record BenchReport(long nanos, Histogram latencies, SortedMap<String, Long> errors) {

    /** How many requests succeeded per second. */
    public double throughput() {
        return nanos == 0 ? 0 : latencies.getTotalCount() * 1e9 / nanos;
    }

    /** The latency in milliseconds that this percentage of the requests did not exceed. */
    public double millisAt(double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1e6;
    }

    /** Calls {@code action} with the name and milliseconds of each percentile that kvctl shows. */
    void forEachLatency(ObjDoubleConsumer<String> action) {
        action.accept("p50", millisAt(50));
        action.accept("p90", millisAt(90));
        action.accept("p99", millisAt(99));
        action.accept("p99.9", millisAt(99.9));
        action.accept("max", millisAt(100));
    }

    public long errorCount() {
        return errors.values().stream().mapToLong(Long::longValue).sum();
    }
}
