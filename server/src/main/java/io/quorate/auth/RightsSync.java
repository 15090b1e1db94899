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
 * Brings this node's replica of a consensus group up to date, by a linearizable read. Runs on the
 * event loop.
 *
 * <p>The main use is for the metadata group (group 1), which stores the users and their rights. For
 * that group, this class also tells access control whether the node's copy of the rights is too
 * stale to trust. The code that serves etcd's API uses this class for other groups too.
 */
public final class RightsSync {

    public interface Listener {
        /**
         * Called when the attempt to catch up ends.
         *
         * @param isCurrent whether this node's replica has now applied every write that was
         *     committed before {@code catchUp} was called
         */
        void caughtUp(boolean isCurrent);
    }

    /**
     * The most calls that may wait for this node to catch up. A waiting call keeps its headers in
     * memory, even after it is canceled.
     */
    private static final int WAITING_MAX = 2_048;

    /**
     * The limit on the total size of the requests that wait for this node to catch up with the
     * leader. It is needed for requests on streaming calls, which no other memory limit covers. The
     * total can exceed this limit by one request.
     */
    static final int WAITING_BYTES_MAX = 4 << 20;

    private final Executor loop;
    private final Consumer<ReplicaInput> replica;
    private final LongSupplier clock;
    private final Optional<Duration> staleMax;
    private List<Listener> waiting = new ArrayList<>();
    private long waitingBytes;
    private boolean isReading;
    private boolean hasCaughtUp;
    private long leaderSeenNanos;
    private volatile boolean isTooStale;

    /**
     * Creates the object that brings one local replica up to date.
     *
     * @param replica sends requests to that replica, which can belong to any consensus group
     * @param staleMax how long the node keeps trusting its copy of the users and rights while the
     *     group has no leader; empty for no limit
     */
    public RightsSync(
            Executor loop,
            Consumer<ReplicaInput> replica,
            LongSupplier clock,
            Optional<Duration> staleMax) {
        this.loop = loop;
        this.replica = replica;
        this.clock = clock;
        this.staleMax = staleMax;
        this.leaderSeenNanos = clock.getAsLong();
    }

    /**
     * Brings this node's replica up to date by a linearizable read, and then calls the listener.
     * All callers that ask while a read is in flight share the next read, so even a flood of
     * callers cannot fill the replica's queue.
     */
    public void catchUp(Listener listener) {
        catchUp(0, listener);
    }

    /**
     * Brings this node's replica up to date, and then calls the listener. If too many callers or
     * bytes are already waiting, tells the listener at once that the attempt failed.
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
        replica.accept(new ReplicaInput.Read(ReplicaInput.ReadLevel.LINEARIZABLE, callback));
    }

    /**
     * Tells the listeners that the read has ended, but only in a later event loop task. The replica
     * may have just applied a change of user permissions. This node's other consensus groups see
     * that change only after the current loop iteration, and the listeners must not run earlier.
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

    /**
     * Whether this node's copy of the user permissions is too stale to trust, because the node has
     * had no leader for longer than {@code staleMax}.
     */
    public boolean isTooStale() {
        return isTooStale;
    }
}
