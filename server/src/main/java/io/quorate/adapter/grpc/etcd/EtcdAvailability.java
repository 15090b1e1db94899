package io.quorate.adapter.grpc.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.quorate.adapter.grpc.auth.RightsSync;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Whether this member takes etcd's clients. They spread their calls over all members that answer,
 * and an etcd that catches up after its start, or was removed, does not answer. On the loop.
 */
final class EtcdAvailability {

    /** The only failure after which etcd's Go client repeats a write, at its next endpoint. */
    static final Status TURNED_AWAY =
            Status.UNAVAILABLE.withDescription("there is no connection available");

    /** So long after its start, a member may only have to hear from the leader yet. */
    private static final long STARTING_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A member that has had a leader for so long, and has not caught up, is far behind. */
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long CHECK_MILLIS = 50;

    private final EventLoop loop;
    private final EtcdApi.FirstGroup first;
    private final RightsSync sync;
    private final long startNanos = System.nanoTime();

    /** Completes when calls wait no longer. */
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

    /** Looks whether this member has caught up, until it has. */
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

    /** Without a leader it cannot catch up, and serves what needs none. */
    private boolean isBehind() {
        return !hasCaughtUp
                && first.hasLeader()
                && System.nanoTime() - leaderlessNanos >= CATCH_UP_NANOS;
    }

    /** Whether it turned clients away at its last check, to catch up. Any thread may ask. */
    boolean wasBehind() {
        return wasBehind;
    }

    boolean turnsAway() {
        return first.isRemoved().getAsBoolean() || isBehind();
    }

    /** Completes when a call may read or write keys, or fails as {@link #TURNED_AWAY}. */
    CompletableFuture<Void> admit() {
        if (hasCaughtUp && !turnsAway()) return completedFuture(null);
        return settled.thenRun(
                () -> {
                    if (turnsAway()) throw TURNED_AWAY.asRuntimeException();
                });
    }
}
