package io.quorate.adapter.loop;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Detects pauses of the loop, such as those of garbage collection or a suspended process. What it
 * reads from its sockets afterwards may have waited there all that time, and nothing in a call says
 * so: its timeout begins when it is read. On the loop.
 */
final class PauseDetector {

    /** A loop that has not run for this long has paused. An idle one runs every 250 ms. */
    static final long PAUSE_NANOS_MIN = 350_000_000;

    /** The time between two ticks. The loop reads its sockets at least once in it. */
    static final long TICK_NANOS = 30_000_000;

    /** After so many ticks, what waited through a pause has been read. */
    static final int BACKLOG_TICKS = 16;

    private record Pause(long nanos, long overAtTick) {}

    private final LongSupplier clock;
    private final Executor afterATick;
    private final Queue<Pause> recent = new ArrayDeque<>();
    private boolean hasRun;
    private long ranNanos;
    private long pausedNanos;
    private long ticks;

    /**
     * @param afterATick runs a task on the loop after {@link #TICK_NANOS}
     */
    PauseDetector(LongSupplier clock, Executor afterATick) {
        this.clock = clock;
        this.afterATick = afterATick;
    }

    /** The loop runs now. */
    void running(long nowNanos) {
        long gap = nowNanos - ranNanos;
        boolean isPause = hasRun && gap >= PAUSE_NANOS_MIN;
        hasRun = true;
        ranNanos = nowNanos;
        if (!isPause) return;
        if (recent.isEmpty()) afterATick.execute(this::tick);
        recent.add(new Pause(gap, ticks + BACKLOG_TICKS));
        pausedNanos += gap;
    }

    /** The length of the pauses through which what is read now may have waited. */
    long pausedNanos() {
        running(clock.getAsLong());
        return pausedNanos;
    }

    private void tick() {
        running(clock.getAsLong());
        ticks++;
        while (!recent.isEmpty() && recent.element().overAtTick() <= ticks)
            pausedNanos -= recent.remove().nanos();
        if (!recent.isEmpty()) afterATick.execute(this::tick);
    }
}
