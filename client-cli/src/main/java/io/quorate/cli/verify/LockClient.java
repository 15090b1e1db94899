package io.quorate.cli.verify;

import io.quorate.client.HeldLock;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.verify.Invocation;
import io.quorate.verify.order.FenceOrder;

import java.time.Duration;

/**
 * A test client that takes the workload's lock and writes with the lock's fencing token. After
 * releasing the lock, it writes once more with the stale token, as a paused holder would.
 *
 * @param number identifies this client in the test's record of operations
 */
record LockClient(
        int number, KvClient client, OperationExecutor executor, WorkloadRecorder recorder) {

    static final String LOCK = "lock";

    /** The prefix of the key that the lock protects. */
    static final String FENCED = "fenced/";

    /** The lock's TTL. It is short, so that the test sees locks expire while members are down. */
    private static final Duration TTL = Duration.ofSeconds(2);

    private static final Duration LOCK_WAIT = Duration.ofMillis(100);

    /** Takes the lock and writes under it. Does nothing if the lock stays taken for 100 ms. */
    void lockAndWrite() {
        try {
            client.locks()
                    .withTtl(TTL)
                    .tryLock(executor.key(LOCK), LOCK_WAIT)
                    .ifPresent(this::write);
        } catch (KvException notLocked) {
            // Ignore a failure to take the lock: the test history records only the writes.
        }
    }

    private void write(HeldLock lock) {
        long fence = lock.fence().createRevision();
        try (lock) {
            put(lock, FenceOrder.whileHeld(fence, 1));
            put(lock, FenceOrder.whileHeld(fence, 2));
        }
        // Write once more, to test that a stale fencing token is refused. The token is stale only
        // if the lock's key is gone. Check that first, because the release may have failed.
        if (client.get(lock.fence().key()).kv().isEmpty()) put(lock, FenceOrder.afterEnd(fence));
    }

    private void put(HeldLock lock, String value) {
        var put = new Invocation.Put(FENCED + 0, value);
        int id = recorder.begin(number, put);
        recorder.end(id, executor.execute(lock.fenced(), put));
    }
}
