package io.quorate.cli.bench;

import org.HdrHistogram.Histogram;

import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a fixed number of requests outstanding: as soon as one ends, the next begins. The {@link
 * Target} sends the requests, and all methods except {@link #soFar} and {@link #stop} run on the
 * target's thread. A request therefore needs no thread switch and allocates no object.
 */
public final class ClosedLoop {

    /**
     * The highest latency that the histogram records; longer requests count as this value. The
     * histogram keeps three significant digits of each latency.
     */
    private static final long LATENCY_MAX_NANOS = 60_000_000_000L;

    private enum Phase {
        WARM_UP,
        MEASURING,
        ENDING
    }

    private final Target target;
    private final int clients;
    private final long keys;
    private final SplittableRandom random = new SplittableRandom(1);
    private final Histogram latencies = new Histogram(LATENCY_MAX_NANOS, 3);
    private final TreeMap<String, Long> errors = new TreeMap<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final CountDownLatch stopped = new CountDownLatch(1);
    private Phase phase = Phase.WARM_UP;
    private long measuredFromNanos;
    private long measuredNanos;
    private int outstanding;
    private long next;
    private boolean inOrder;
    private boolean measuresEnding;
    private long limit = Long.MAX_VALUE;
    private volatile long completed;

    /**
     * Creates a loop.
     *
     * @param clients how many requests to keep in flight
     * @param keys how many distinct keys there are. Each request picks one uniformly at random
     */
    public ClosedLoop(Target target, int clients, long keys) {
        this.target = target;
        this.clients = clients;
        this.keys = keys;
    }

    /** How many requests have succeeded so far. */
    public long soFar() {
        return completed;
    }

    /** Stops the benchmark early. The report then covers only the time up to this call. */
    public void stop() {
        stopped.countDown();
    }

    /** Issues one request for each key, in order, and waits. Failures are in the report. */
    public BenchReport once() throws InterruptedException {
        inOrder = true;
        limit = keys;
        target.execute(() -> {
            begin(Phase.MEASURING);
            startClients();
        });
        ended.await();
        return new BenchReport(measuredNanos, latencies, errors);
    }

    /** Warms up for {@code warmUpNanos}, and then measures for {@code nanos}. */
    public BenchReport run(long warmUpNanos, long nanos) throws InterruptedException {
        if (warmUpNanos == 0) target.execute(() -> begin(Phase.MEASURING));
        target.execute(this::startClients);
        boolean early = stopped.await(warmUpNanos, TimeUnit.NANOSECONDS);
        if (warmUpNanos > 0) target.execute(() -> begin(Phase.MEASURING));
        if (!early) stopped.await(nanos, TimeUnit.NANOSECONDS);
        target.execute(() -> begin(Phase.ENDING));
        ended.await();
        return new BenchReport(measuredNanos, latencies, errors);
    }

    /** Runs for a time, then also waits for and measures the requests that are still in flight. */
    public BenchReport runAndDrain(long nanos) throws InterruptedException {
        measuresEnding = true;
        return run(0, nanos);
    }

    private boolean isMeasuring() {
        return phase == Phase.MEASURING || (phase == Phase.ENDING && measuresEnding);
    }

    private void startClients() {
        for (int i = 0; i < clients; i++) new Client().issue();
        endIfIdle();
    }

    private void begin(Phase begun) {
        long now = System.nanoTime();
        if (begun == Phase.MEASURING) {
            measuredFromNanos = now;
            errors.clear();
        } else {
            measuredNanos = now - measuredFromNanos;
        }
        phase = begun;
        endIfIdle();
    }

    private void endIfIdle() {
        boolean allIssued = next >= limit;
        if (outstanding > 0 || (phase != Phase.ENDING && !allIssued)) return;
        if (allIssued) measuredNanos = System.nanoTime() - measuredFromNanos;
        ended.countDown();
    }

    /** A simulated client, which has at most one request in flight. */
    private final class Client implements Target.Completion {

        private long startedNanos;
        private boolean issuing;
        private boolean endedWithin;

        /**
         * Issues the next request. A request can complete synchronously, inside {@code
         * target.issue}. This method then loops to issue the following request, because issuing it
         * from the completion callback would recurse and could overflow the stack.
         */
        private void issue() {
            issuing = true;
            do {
                endedWithin = false;
                if (phase == Phase.ENDING || next >= limit) break;
                long n = inOrder ? next : random.nextLong(keys);
                next++;
                outstanding++;
                startedNanos = System.nanoTime();
                target.issue(n, this);
            } while (endedWithin);
            issuing = false;
        }

        @Override
        @SuppressWarnings("NonAtomicVolatileUpdate") // only one thread writes 'completed'
        public void succeeded() {
            if (isMeasuring()) {
                long taken = System.nanoTime() - startedNanos;
                latencies.recordValue(Math.min(taken, LATENCY_MAX_NANOS));
            }
            completed = completed + 1;
            ended();
        }

        @Override
        public void failed(String kind) {
            if (isMeasuring()) errors.merge(kind, 1L, Long::sum);
            ended();
        }

        private void ended() {
            outstanding--;
            if (issuing) endedWithin = true;
            else issue();
            endIfIdle();
        }
    }
}
