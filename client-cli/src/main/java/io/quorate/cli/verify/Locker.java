package io.quorate.cli.verify;

import io.quorate.client.HeldLock;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.verify.Invocation;
import io.quorate.verify.order.FenceOrder;

import java.time.Duration;

/**
 * Takes the lock of a run and writes behind its fence: while it holds the lock, and once more
 * afterwards, as a holder does that was paused.
 *
 * @param number of the client in the history
 */
record Locker(int number, KvClient client, Store store, Recording recording) {

    /** The name of the lock. */
    static final String LOCK = "lock";

    /** The key that the lock protects is below this. */
    static final String FENCED = "fenced/";

    /** Short, so that locks also expire when members fail. */
    private static final Duration TTL = Duration.ofSeconds(2);

    private static final Duration PATIENCE = Duration.ofMillis(100);

    /** Does nothing if the lock is not free soon. */
    void takeTurn() {
        try {
            client.locks().withTtl(TTL).tryLock(store.key(LOCK), PATIENCE).ifPresent(this::write);
        } catch (KvException noTurn) {
            // Only the writes have outcomes for the history, and they throw nothing.
        }
    }

    private void write(HeldLock lock) {
        long fence = lock.fence().createRevision();
        try (lock) {
            put(lock, FenceOrder.whileHeld(fence, 1));
            put(lock, FenceOrder.whileHeld(fence, 2));
        }
        // The release may have failed. The fence is stale only when its key is gone.
        if (client.get(lock.fence().key()).kv().isEmpty()) put(lock, FenceOrder.afterEnd(fence));
    }

    private void put(HeldLock lock, String value) {
        var put = new Invocation.Put(FENCED + 0, value);
        int id = recording.begin(number, put);
        recording.end(id, store.take(lock.fenced(), put));
    }
}
