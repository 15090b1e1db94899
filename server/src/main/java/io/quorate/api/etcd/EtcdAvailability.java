package io.quorate.api.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoop;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether this member accepts etcd clients for one consensus group. The member refuses them
 * in three cases: it is still far behind after starting, it was removed from the cluster, or it has
 * lost its disk. The reason is that etcd clients spread their calls over all members that respond,
 * and expect lagging or removed members not to respond. Runs on the event loop.
 */
final class EtcdAvailability {

    /** For this long after a member starts, it holds back calls while it looks for a leader. */
    private static final long STARTING_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * For this long after a member starts, it delays even the reads that need no leader, while it
     * looks for the group's leader. This is long enough to find an existing leader, so that the
     * member's first response is up to date.
     */
    private static final long STARTING_LOCAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A member that has known a leader for this long without catching up counts as far behind. */
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long CHECK_MILLIS = 50;

    private static final Status TURNED_AWAY =
            Status.UNAVAILABLE.withDescription("there is no connection available");

    private final EventLoop loop;
    private final EtcdGroup group;
    private final long startNanos = System.nanoTime();

    /** Completes when incoming calls should stop waiting for this member to catch up. */
    private final CompletableFuture<Void> settled = new CompletableFuture<>();

    /**
     * Completes when reads that need no leader should stop waiting for this member to catch up.
     * That is never later than {@link #settled}.
     */
    private final CompletableFuture<Void> settledLocally = new CompletableFuture<>();

    private long lastLeaderlessNanos = startNanos;
    private boolean isChecking;
    private boolean hasCaughtUp;
    private boolean isReading;
    private volatile boolean wasBehind;

    EtcdAvailability(EventLoop loop, EtcdGroup group) {
        this.loop = loop;
        this.group = group;
        var _ = settled.thenRun(() -> settledLocally.complete(null));
    }

    /**
     * The error with which this member turns an etcd client away. No other error makes etcd's Go
     * client retry a write at another member.
     */
    static StatusRuntimeException turnedAway() {
        return TURNED_AWAY.asRuntimeException();
    }

    static boolean isTurnedAway(Status status) {
        return TURNED_AWAY.getDescription().equals(status.getDescription());
    }

    /**
     * Starts polling whether the replica has caught up, unless polling has already started. It
     * starts on demand, so a group that no etcd client uses costs nothing.
     */
    void begin() {
        if (isChecking) return;
        isChecking = true;
        lastLeaderlessNanos = System.nanoTime();
        check();
    }

    /** Checks whether this member has caught up, and reschedules itself until it has. */
    private void check() {
        if (!group.hasLeader()) lastLeaderlessNanos = System.nanoTime();
        else if (!isReading && !hasCaughtUp) read();
        if (isBehind() || !group.mayGetLeader() || (!isStarting() && !group.hasLeader()))
            settled.complete(null);
        if (group.leaderlessNanos() >= STARTING_LOCAL_NANOS && group.hasAppliedCommitted())
            settledLocally.complete(null);
        wasBehind = isBehind();
        if (hasCaughtUp || group.isDropped() || loop.isShuttingDown()) return;
        var _ = loop.schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void read() {
        isReading = true;
        group.sync.catchUp(isCurrent -> {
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
                && group.hasLeader()
                && System.nanoTime() - lastLeaderlessNanos >= CATCH_UP_NANOS;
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
        return group.isExcluded() || !group.serves() || isBehind();
    }

    /**
     * Holds back a call that reads or writes keys while this member catches up after its start.
     * Fails if this member is far behind or was removed from the cluster.
     */
    CompletableFuture<Void> admit() {
        return settled.thenRun(this::requireAvailable);
    }

    /**
     * Holds back a read that needs no leader while this member catches up after its start. Fails in
     * the same cases as {@link #admit}, but can stop waiting sooner.
     */
    CompletableFuture<Void> admitLocal() {
        return settledLocally.thenRun(this::requireAvailable);
    }

    private void requireAvailable() {
        if (turnsAway()) throw turnedAway();
    }
}
