package io.quorate.auth;

import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Tracks how current this node's users and rights are, and catches up with the leader of group 1.
 * Runs on the event loop.
 */
public final class RightsSync {

    public interface Listener {
        /**
         * @param isCurrent whether this node now has all that was committed when it was asked
         */
        void caughtUp(boolean isCurrent);
    }

    /** The limit on waiting calls. A canceled call stays queued, with up to 8 KiB of headers. */
    private static final int WAITING_MAX = 2_048;

    /**
     * The limit on the bytes of streamed requests that wait for a catch-up. No other memory budget
     * counts them. The last request admitted may exceed the limit.
     */
    static final int WAITING_BYTES_MAX = 4 << 20;

    private final Executor loop;
    private final Consumer<ReplicaInput> firstGroup;
    private final LongSupplier clock;
    private final Optional<Duration> staleMax;
    private List<Listener> waiting = new ArrayList<>();
    private long waitingBytes;
    private boolean isReading;
    private boolean hasCaughtUp;
    private long leaderSeenNanos;
    private volatile boolean isTooStale;

    /**
     * @param staleMax how long to keep authorizing without a leader; empty for no limit
     */
    public RightsSync(
            Executor loop,
            Consumer<ReplicaInput> firstGroup,
            LongSupplier clock,
            Optional<Duration> staleMax) {
        this.loop = loop;
        this.firstGroup = firstGroup;
        this.clock = clock;
        this.staleMax = staleMax;
        this.leaderSeenNanos = clock.getAsLong();
    }

    /**
     * Catches up by a linearizable read of group 1. All callers that ask while a read is in flight
     * share the next read, so refused calls cannot flood the replica's queue.
     */
    public void catchUp(Listener listener) {
        catchUp(0, listener);
    }

    /**
     * @param bytes the size of the request that the listener holds meanwhile
     */
    public void catchUp(int bytes, Listener listener) {
        if (waiting.size() >= WAITING_MAX || (bytes > 0 && waitingBytes >= WAITING_BYTES_MAX)) {
            listener.caughtUp(false);
            return;
        }
        waiting.add(listener);
        waitingBytes += bytes;
        if (!isReading) read();
    }

    private void read() {
        List<Listener> asked = waiting;
        waiting = new ArrayList<>();
        waitingBytes = 0;
        isReading = true;
        var callback = ReadCallback.of((_, _) -> ended(asked, true), _ -> ended(asked, false));
        firstGroup.accept(new ReplicaInput.Read(ReplicaInput.ReadLevel.LINEARIZABLE, callback));
    }

    /**
     * Notifies the listeners in a later task, because the other groups on this node learn the new
     * rights only at the end of the current event loop iteration.
     */
    private void ended(List<Listener> asked, boolean isCurrent) {
        loop.execute(
                () -> {
                    isReading = false;
                    hasCaughtUp |= isCurrent;
                    if (isCurrent) tick(true);
                    if (!waiting.isEmpty()) read();
                    asked.forEach(listener -> listener.caughtUp(isCurrent));
                });
    }

    /** Whether this node has caught up with the leader at least once since it started. */
    boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    void tick(boolean followsLeader) {
        long now = clock.getAsLong();
        if (followsLeader) leaderSeenNanos = now;
        isTooStale = staleMax.isPresent() && now - leaderSeenNanos > staleMax.get().toNanos();
    }

    /** Whether the node has lacked a leader for too long to trust the rights that it knows. */
    public boolean isTooStale() {
        return isTooStale;
    }
}
