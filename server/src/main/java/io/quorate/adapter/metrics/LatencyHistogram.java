package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;

import java.util.Arrays;
import java.util.List;

/**
 * The operations of one kind since a node's start.
 *
 * @param buckets how many responses fell into each of the {@link Meters#BUCKETS}, and lastly how
 *     many took longer
 */
public record LatencyHistogram(long count, List<Long> buckets) {

    static LatencyHistogram of(long count, List<Timer> timers) {
        int bounds = Meters.BUCKETS.size();
        long[] buckets = new long[bounds + 1];
        for (Timer timer : timers) {
            HistogramSnapshot snapshot = timer.takeSnapshot();
            long faster = 0;
            for (int i = 0; i < bounds; i++) {
                long cumulative = (long) snapshot.histogramCounts()[i].count();
                buckets[i] += cumulative - faster;
                faster = cumulative;
            }
            buckets[bounds] += Math.max(0, snapshot.count() - faster);
        }
        return new LatencyHistogram(count, Arrays.stream(buckets).boxed().toList());
    }
}
