package io.quorate.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Takes distributed locks. A lock has one holder at a time, and is granted in request order. A lock
 * that is never released ends with its lease. A caller that gets a {@link KvException} does not
 * hold the lock.
 */
public final class Locks {

    /** The default time that a lock outlives a holder that is gone. */
    public static final Duration TTL_DEFAULT = Duration.ofSeconds(15);

    private final KvClient client;
    private final Duration ttl;

    Locks(KvClient client, Duration ttl) {
        this.client = client;
        this.ttl = ttl;
    }

    /**
     * A copy with another time to live.
     *
     * @param longest how long a lock outlives a holder that is gone: at least 1 second
     */
    public Locks withTtl(Duration longest) {
        return new Locks(client, longest);
    }

    /**
     * Takes a lock, and waits for it without a time limit. Interrupting the thread gives up the
     * attempt; the interrupt flag stays set.
     *
     * @param name 1 to 8,175 bytes
     */
    public HeldLock lock(Bytes name) {
        return LockAcquisition.acquire(client, spec(name, Optional.empty())).orElseThrow();
    }

    /** Takes a lock. Cancelling the future gives up the attempt. */
    public CompletableFuture<Optional<HeldLock>> lockAsync(Bytes name) {
        return taken(spec(name, Optional.empty()));
    }

    /** Takes a lock if it becomes free within the timeout; otherwise returns empty. */
    public Optional<HeldLock> tryLock(Bytes name, Duration timeout) {
        return LockAcquisition.acquire(client, spec(name, Optional.of(timeout)));
    }

    /** Takes a lock if it becomes free in time. Cancelling the future gives up the attempt. */
    public CompletableFuture<Optional<HeldLock>> tryLockAsync(Bytes name, Duration timeout) {
        return taken(spec(name, Optional.of(timeout)));
    }

    private CompletableFuture<Optional<HeldLock>> taken(LockAcquisition.Spec spec) {
        return client.userFuture(
                LockAcquisition.start(client, spec), late -> late.ifPresent(Locks::releaseUnused));
    }

    private static void releaseUnused(HeldLock lock) {
        var unused = lock.release();
    }

    private LockAcquisition.Spec spec(Bytes name, Optional<Duration> timeout) {
        return new LockAcquisition.Spec(name, Optional.empty(), ttl, timeout);
    }
}
