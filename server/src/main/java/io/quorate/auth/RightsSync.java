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
 * Tracks how up to date this node's copy of the users and rights is. Refreshes it by catching up
 * with the leader of group 1, which stores them. Runs on the event loop.
 */
public final class RightsSync {

    public interface Listener {
        /**
         * Called when the attempt to catch up ends. {@code isCurrent} says whether this node now
         * has every change of users and rights committed before the attempt was requested.
         */
        void caughtUp(boolean isCurrent);
    }

    /**
     * The most calls that may wait for this node to catch up. A waiting call keeps its headers in
     * memory, even after it is canceled.
     */
    private static final int WAITING_MAX = 2_048;

    /**
     * The limit on the total bytes of streamed requests that wait while this node fetches the
     * latest users and rights from the leader. No other memory limit covers these requests. The
     * total can exceed this limit by one request.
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
     * @param staleMax how long the node keeps authorizing calls while group 1, which stores the
     *     users, has no leader; empty for no limit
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
     * Brings this node's users and permissions up to date, by a linearizable read of group 1, which
     * stores them. All callers that ask while a read is in flight share the next read, so denied
     * calls cannot flood the replica's queue.
     */
    public void catchUp(Listener listener) {
        catchUp(0, listener);
    }

    /**
     * Catches up with group 1, which stores users and roles, and then calls the listener.
     *
     * @param bytes the size of the request that the listener keeps in memory while it waits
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
        loop.execute(() -> {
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
