package io.quorate.api.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoop;
import io.quorate.auth.RightsSync;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether this member accepts etcd clients. It refuses them while it is still far behind
 * after starting, after its removal from the cluster, and if it has lost its disk. The reason is
 * that etcd clients spread their calls over all members that respond, and expect lagging or removed
 * members not to respond. Runs on the event loop.
 */
final class EtcdAvailability {

    /** For this long after a member starts, calls may wait for the member to find a leader. */
    private static final long STARTING_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A member that has known a leader for this long without catching up counts as far behind. */
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long CHECK_MILLIS = 50;

    private final EventLoop loop;
    private final EtcdApi.FirstGroup first;
    private final RightsSync sync;
    private final long startNanos = System.nanoTime();

    /** Completes when incoming calls should stop waiting for this member to catch up. */
    private final CompletableFuture<Void> settled = new CompletableFuture<>();

    private long leaderlessNanos = startNanos;
    private boolean hasCaughtUp;
    private boolean isReading;
    private volatile boolean wasBehind;

    EtcdAvailability(EventLoop loop, EtcdApi.FirstGroup first, RightsSync sync) {
        this.loop = loop;
        this.first = first;
        this.sync = sync;
    }

    /** The only error that makes etcd's Go client retry a write at another member. */
    static StatusRuntimeException turnedAway() {
        return Status.UNAVAILABLE
                .withDescription("there is no connection available")
                .asRuntimeException();
    }

    /** Checks whether this member has caught up, and reschedules itself until it has. */
    void check() {
        if (!first.hasLeader()) leaderlessNanos = System.nanoTime();
        else if (!isReading && !hasCaughtUp) read();
        if (isBehind() || !first.mayGetLeader() || (!isStarting() && !first.hasLeader()))
            settled.complete(null);
        wasBehind = isBehind();
        if (hasCaughtUp || loop.isShuttingDown()) return;
        var _ = loop.schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void read() {
        isReading = true;
        sync.catchUp(
                isCurrent -> {
                    isReading = false;
                    hasCaughtUp = isCurrent;
                    if (!isCurrent) return;
                    wasBehind = false;
                    settled.complete(null);
                });
    }

    private boolean isStarting() {
        return System.nanoTime() - startNanos < STARTING_NANOS;
    }

    /**
     * Whether this member is far behind. A member without a leader never counts as behind: it
     * cannot catch up anyway, so it serves the calls that need no leader.
     */
    private boolean isBehind() {
        return !hasCaughtUp
                && first.hasLeader()
                && System.nanoTime() - leaderlessNanos >= CATCH_UP_NANOS;
    }

    /** Whether the last check found this member far behind. Any thread may call this. */
    boolean wasBehind() {
        return wasBehind;
    }

    /** Whether this member has caught up since its start, and is still in the cluster. */
    boolean isServing() {
        return hasCaughtUp && !turnsAway();
    }

    boolean turnsAway() {
        return first.isExcluded().getAsBoolean() || isBehind();
    }

    /**
     * Holds back a call that reads or writes keys while this member catches up after its start.
     * Fails if this member is far behind or was removed from the cluster.
     */
    CompletableFuture<Void> admit() {
        return settled.thenRun(
                () -> {
                    if (turnsAway()) throw turnedAway();
                });
    }
}
