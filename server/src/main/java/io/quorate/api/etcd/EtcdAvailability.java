package io.quorate.api.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoop;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether this member serves etcd clients from its replica of one consensus group. etcd
 * clients spread their calls over all members that respond, so a member with stale data must refuse
 * calls. This member refuses them in these cases:
 *
 * <ul>
 *   <li>It has not caught up since its start, and is far behind.
 *   <li>It was removed from the cluster, or has lost its disk.
 *   <li>Its replica of the group accepts no calls.
 * </ul>
 *
 * <p>Runs on the event loop.
 */
final class EtcdAvailability {

    /** For this long after a member starts, it holds back calls while it looks for a leader. */
    private static final long STARTING_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * How long a member that has just started delays serializable reads while it knows no leader.
     * Such reads need no leader, but right after a start they could return stale data. The delay
     * gives the member time to find the leader and catch up.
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
     * After this member starts, calls wait for it to catch up. This future ends that wait for reads
     * that need no leader, such as serializable reads. It completes no later than {@link #settled},
     * which ends the wait for all other calls.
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
     * The error with which this member refuses an etcd client's call. It must be this exact error,
     * because only this one makes etcd's Go client retry a write at another member.
     */
    static StatusRuntimeException turnedAway() {
        return TURNED_AWAY.asRuntimeException();
    }

    static boolean isTurnedAway(Status status) {
        return TURNED_AWAY.getDescription().equals(status.getDescription());
    }

    /**
     * Starts checking periodically whether the replica has caught up. Does nothing if the checks
     * have already started. They start only on demand, so that a consensus group that no etcd
     * client uses is never checked.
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
     * Whether this member is far behind: it has known a leader for {@link #CATCH_UP_NANOS}, and has
     * still not caught up since its start. A member without a leader cannot catch up. It does not
     * count as behind, so that it can serve the calls that need no leader.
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
     * Completes when a call that reads or writes keys may proceed. Right after this member's start,
     * that means waiting for the member to catch up. The future fails if this member refuses etcd
     * clients, for example because it is far behind or was removed from the cluster.
     */
    CompletableFuture<Void> admit() {
        return settled.thenRun(this::requireAvailable);
    }

    /**
     * Like {@link #admit}, but for a read that needs no leader, such as a serializable read. If
     * this member has just started and finds no leader, the read waits only about {@link
     * #STARTING_LOCAL_NANOS}, which is less than other calls wait.
     */
    CompletableFuture<Void> admitLocal() {
        return settledLocally.thenRun(this::requireAvailable);
    }

    private void requireAvailable() {
        if (turnsAway()) throw turnedAway();
    }
}
