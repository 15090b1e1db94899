package io.quorate.replica.digest;

import io.quorate.core.Alarm;
import io.quorate.core.BudgetShare;
import io.quorate.core.Timed;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.digest.ScrubScan;
import io.quorate.replica.snapshot.ByteRateLimiter;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds bit rot in the background: reads all rows at a bounded rate, recomputes their digest, and
 * compares it with the stored digest. Corruption on disk changes only the recomputed one. The scrub
 * reads the live rows in a point-in-time view, so later writes do not affect it. Then it reads the
 * history.
 */
public final class Scrubber implements Timed {

    /** A scrub step reads whole rows until it has this many bytes. Other disk work waits. */
    static final int STEP_BYTES = 128 << 10;

    /** How often a waiting group checks for a free scrub slot. */
    private static final long WAIT_NANOS = 1_000_000_000;

    private static final class Run {
        final ScrubScan scan;
        final long beganNanos;
        boolean isReading;
        long bytes;

        Run(ScrubScan scan, long nowNanos) {
            this.scan = scan;
            this.beganNanos = nowNanos;
        }
    }

    private final KeyValueMachine state;
    private final ScrubReads port;
    private final DigestLimits limits;
    private final Consumer<DigestEvent.Scrubbed> ended;
    private final ByteRateLimiter rate;
    private final BudgetShare scans;
    private Optional<Run> run = Optional.empty();
    private boolean hasRun;
    private boolean isPaused;
    private long endedNanos;

    /** {@code scans} limits how many scrubs run at once. {@code ended} receives each result. */
    Scrubber(
            KeyValueMachine state,
            ScrubReads port,
            DigestLimits limits,
            ByteRateLimiter rate,
            BudgetShare scans,
            Consumer<DigestEvent.Scrubbed> ended) {
        this.state = state;
        this.port = port;
        this.limits = limits;
        this.ended = ended;
        this.rate = rate;
        this.scans = scans;
    }

    /** The bytes that the current scrub has read. */
    public long bytes() {
        return run.map(now -> now.bytes).orElse(0L);
    }

    @Override
    public void tick(long nowNanos) {
        if (isPaused || limits.scrubBytesPerSecond() == 0) return;
        if (run.isEmpty()) {
            if (hasRun && nowNanos - endedNanos < limits.scrubPauseNanos()) return;
            if (state.applied().index() == 0) return;
            if (scans.capacity() == 0) return;
            scans.hold(1);
            hasRun = true;
            run = Optional.of(new Run(state.scrub(), nowNanos));
            rate.begin(nowNanos);
        }
        rate.refill(nowNanos);
        readNext();
    }

    @Override
    public void arm(Alarm alarm) {
        if (isPaused || limits.scrubBytesPerSecond() == 0 || state.applied().index() == 0) return;
        if (scans.capacity() == 0) alarm.after(WAIT_NANOS);
        else if (!hasRun) alarm.atOnce();
        else if (run.isEmpty()) alarm.at(endedNanos + limits.scrubPauseNanos());
        else if (!run.get().isReading) rate.arm(alarm);
    }

    private void readNext() {
        Run now = run.orElseThrow();
        if (now.isReading || rate.isExhausted()) return;
        now.isReading = true;
        port.scrub(now.scan, STEP_BYTES);
    }

    /** Handles a finished scrub step. If the scrub was aborted meanwhile, closes its scan. */
    public void read(long nowNanos, ScrubScan scan, ScrubReads.Progress progress) {
        if (run.isEmpty() || run.get().scan != scan) {
            scan.close();
            return;
        }
        run.get().isReading = false;
        rate.spend(scan.bytes() - run.get().bytes);
        run.get().bytes = scan.bytes();
        switch (progress) {
            case MORE -> readNext();
            case CLOSED -> end(nowNanos, DigestEvent.Result.ABORTED);
            case OVER -> {
                boolean matches = scan.matchesDigest();
                end(nowNanos, matches ? DigestEvent.Result.INTACT : DigestEvent.Result.CORRUPT);
            }
        }
    }

    private void end(long nowNanos, DigestEvent.Result result) {
        Run finished = run.orElseThrow();
        run = Optional.empty();
        scans.hold(0);
        endedNanos = nowNanos;
        finished.scan.close();
        ended.accept(
                new DigestEvent.Scrubbed(
                        finished.scan.bytes(), nowNanos - finished.beganNanos, result));
    }

    /** Ends the scrub, because the state was replaced. The next one begins with the new state. */
    void abort() {
        run.filter(now -> !now.isReading).ifPresent(now -> now.scan.close());
        run = Optional.empty();
        scans.hold(0);
        hasRun = false;
    }

    /**
     * Stops scrubbing until {@link #resume}. Used when the disk is full: a running scrub reads an
     * old view of the store, which keeps the space of deleted rows from being freed.
     */
    public void pause() {
        isPaused = true;
        if (run.isPresent()) abort();
    }

    public void resume() {
        isPaused = false;
    }
}
