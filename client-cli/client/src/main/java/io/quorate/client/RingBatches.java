package io.quorate.client;

import io.grpc.Context;

import java.util.HashMap;
import java.util.Map;

/**
 * Collects the batches for one quorum keyspace. Calls made during one task of the event loop are
 * sent together after that task. Runs on the event loop.
 */
final class RingBatches {

    /** How long batching is suspended after a member of an older release has rejected a batch. */
    private static final long PAUSE_NANOS = 10_000_000_000L;

    private final GroupContext group;
    private final Map<RingBatch.Key, RingBatch> gathering = new HashMap<>();
    private long pausedUntilNanos = System.nanoTime();

    RingBatches(GroupContext group) {
        this.group = group;
    }

    boolean isPaused(long nowNanos) {
        return nowNanos - pausedUntilNanos < 0;
    }

    void pause(long nowNanos) {
        pausedUntilNanos = nowNanos + PAUSE_NANOS;
    }

    /** The batch that takes the next attempt of this kind. */
    RingBatch of(RingBatch.Key key) {
        RingBatch open = gathering.get(key);
        if (open != null && !open.isFull()) return open;
        var next = new RingBatch(group, key.link());
        gathering.put(key, next);
        group.core()
                .executeLater(
                        () -> {
                            gathering.remove(key, next);
                            Context.ROOT.run(next::send);
                        });
        return next;
    }
}
