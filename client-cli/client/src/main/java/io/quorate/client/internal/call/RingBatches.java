package io.quorate.client.internal.call;

import io.grpc.Context;

import java.util.HashMap;
import java.util.Map;

/**
 * Collects the batches for one quorum keyspace. Calls made during one task of the event loop are
 * sent together after that task. Runs on the event loop.
 */
public final class RingBatches {

    /** How long batching is suspended after a member of an older release has rejected a batch. */
    private static final long PAUSE_NANOS = 10_000_000_000L;

    private final ClientContext core;
    private final Map<RingBatch.Key, RingBatch> gathering = new HashMap<>();
    private long pausedUntilNanos = System.nanoTime();

    RingBatches(ClientContext core) {
        this.core = core;
    }

    public boolean isPaused(long nowNanos) {
        return nowNanos - pausedUntilNanos < 0;
    }

    void pause(long nowNanos) {
        pausedUntilNanos = nowNanos + PAUSE_NANOS;
    }

    /**
     * The batch that is collecting requests with this batch key. If there is none or it is full,
     * starts a new one, which is sent after the event loop's current task.
     */
    public RingBatch of(RingBatch.Key key) {
        RingBatch open = gathering.get(key);
        if (open != null && !open.isFull()) return open;
        var next = new RingBatch(core.loop, this, key.link());
        gathering.put(key, next);
        core.loop.executeLater(() -> {
            gathering.remove(key, next);
            Context.ROOT.run(next::send);
        });
        return next;
    }
}
