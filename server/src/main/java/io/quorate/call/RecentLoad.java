package io.quorate.call;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The load of a node in the last five minutes, for the console's charts. A timer samples the totals
 * of the metrics, so calls do no work for it. Used on the event loop.
 */
public final class RecentLoad {

    public static final Duration PERIOD = Duration.ofSeconds(2);

    /** The most samples that are kept: five minutes, in under 100 KiB. */
    static final int SAMPLES_MAX = 150;

    /** A number of operations, and how many responses fell into each bucket of latency. */
    public record Operations(long count, List<Long> buckets) {

        Operations minus(Operations earlier) {
            return new Operations(
                    count - earlier.count,
                    IntStream.range(0, buckets.size())
                            .mapToObj(i -> Math.max(0, buckets.get(i) - earlier.buckets.get(i)))
                            .toList());
        }
    }

    /** The reads and writes of keys, and the journal's fsyncs. */
    public record Load(Operations reads, Operations writes, Operations syncs) {

        Load minus(Load earlier) {
            return new Load(
                    reads.minus(earlier.reads),
                    writes.minus(earlier.writes),
                    syncs.minus(earlier.syncs));
        }
    }

    /** The load between two readings of the monotonic clock. */
    public record Sample(long startNanos, long endNanos, Load load) {}

    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private long lastNanos;
    private Load lastTotals;

    public RecentLoad(long nowNanos, Load totals) {
        lastNanos = nowNanos;
        lastTotals = totals;
    }

    /**
     * Adds a sample that ends now. After a pause of the loop, the timer makes up for each period
     * that it has missed, so a call that follows the last one too closely adds nothing.
     */
    public void sample(long nowNanos, Load totals) {
        if (nowNanos - lastNanos < PERIOD.toNanos() / 2) return;
        if (samples.size() == SAMPLES_MAX) samples.removeFirst();
        samples.add(new Sample(lastNanos, nowNanos, totals.minus(lastTotals)));
        lastNanos = nowNanos;
        lastTotals = totals;
    }

    /** The newest samples, oldest first. */
    public List<Sample> newest(long countMax) {
        return samples.stream().skip(Math.max(0, samples.size() - countMax)).toList();
    }
}
