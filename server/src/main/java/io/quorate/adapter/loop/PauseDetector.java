package io.quorate.adapter.loop;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Detects pauses of the event loop, such as garbage collection or a suspended process. A request
 * may wait in its socket for the whole pause. That wait does not count toward the request's
 * timeout, which starts only when the request is read. Use only on the event loop.
 */
final class PauseDetector {

    /** The shortest event loop stall that counts as a pause. An idle loop runs every 250 ms. */
    static final long PAUSE_NANOS_MIN = 350_000_000;

    /**
     * The period of the timer that runs after an event loop pause. The loop reads its sockets
     * between any two ticks, so counting ticks shows when it has read the backlog.
     */
    static final long TICK_NANOS = 30_000_000;

    /**
     * Requests that are read within this many timer ticks after a pause are assumed to have waited
     * during the pause. By then the event loop has read the data that piled up in its sockets.
     */
    static final int BACKLOG_TICKS = 16;

    private record Pause(long nanos, long overAtTick) {}

    private final LongSupplier clock;
    private final Executor afterATick;
    private final Queue<Pause> recent = new ArrayDeque<>();
    private boolean hasRun;
    private long ranNanos;
    private long pausedNanos;
    private long ticks;

    /** {@code afterATick} must run each task on the event loop, {@link #TICK_NANOS} later. */
    PauseDetector(LongSupplier clock, Executor afterATick) {
        this.clock = clock;
        this.afterATick = afterATick;
    }

    /** Records that the loop is running; a long gap since the last call counts as a pause. */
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

    /** The total length of the loop's recent pauses. Data read now may have waited that long. */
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
