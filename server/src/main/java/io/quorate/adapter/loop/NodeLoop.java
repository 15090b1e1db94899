package io.quorate.adapter.loop;

import io.netty.channel.EventLoop;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.node.GroupScheduler;
import io.quorate.replica.node.Mailboxes;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The event loop that drives all replicas of a node. Each pass of the loop runs the replicas that
 * have work. Any thread may post an input to a replica. Posting changes no replica, even on the
 * loop's own thread: it queues the input, or answers a leadership check. The queues are bounded:
 * client requests by a limit, and internal messages by the consensus engines' flow control.
 */
public final class NodeLoop implements Mailboxes {

    /** How often a stop checks whether all requests are complete. */
    private static final long DRAIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /**
     * The longest time that the idle event loop sleeps. Timers stop while the machine is suspended,
     * so the loop must wake up regularly to notice that time has passed.
     */
    private static final long IDLE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    /** After a pass over the replicas that took this long, socket I/O runs before the next pass. */
    private static final long LONG_PASS_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final EventLoop loop;
    private final GroupScheduler scheduler;
    private final Consumer<Throwable> fatal;
    private final LongSupplier clock;
    private final PauseDetector pauses;

    private LongConsumer afterPass = _ -> {};
    private Optional<Future<?>> alarm = Optional.empty();
    private long alarmNanos = Long.MAX_VALUE;

    /** When the loop should next run the replicas. A late run is reported to the scheduler. */
    private long dueNanos = Long.MAX_VALUE;

    /** Initially true, so that no replica runs before {@link #start} is called. */
    private boolean isPassScheduled = true;

    private volatile boolean isDead;
    private volatile int mailboxDepth;
    private volatile long refused;

    /**
     * Creates a loop whose clock is the time since the machine booted.
     *
     * @param requestsMax how many client requests may be queued or in flight
     * @param turnTook called with the duration of each turn (a replica's round of handling its
     *     queued inputs), in nanoseconds
     * @param fatal called with anything that a turn throws; it must stop the node
     */
    public NodeLoop(
            EventLoop loop, int requestsMax, LongConsumer turnTook, Consumer<Throwable> fatal) {
        this(loop, requestsMax, turnTook, fatal, BootTimeClock.ofThisMachine());
    }

    /** {@code clock} is read only on the loop. It must advance even while the machine sleeps. */
    NodeLoop(
            EventLoop loop,
            int requestsMax,
            LongConsumer turnTook,
            Consumer<Throwable> fatal,
            LongSupplier clock) {
        this.loop = loop;
        this.scheduler = new GroupScheduler(requestsMax, clock, turnTook);
        scheduler.adaptTimeouts();
        this.fatal = fatal;
        this.clock = clock;
        this.pauses = new PauseDetector(clock, this::afterATick);
    }

    private void afterATick(Runnable task) {
        if (loop.isShuttingDown()) return;
        var _ = loop.schedule(task, PauseDetector.TICK_NANOS, TimeUnit.NANOSECONDS);
    }

    /**
     * How long the data being read now may have waited in its socket because the loop was paused.
     * Call only on the loop.
     */
    public long pausedNanos() {
        return pauses.pausedNanos();
    }

    /** The scheduler of the replicas. Only the loop may use it. */
    public GroupScheduler scheduler() {
        return scheduler;
    }

    /** Starts the replicas. After each pass, calls {@code afterEach} with the current time. */
    public void start(LongConsumer afterEach) {
        run(() -> {
            afterPass = afterEach;
            pass();
        });
    }

    /**
     * Refuses new requests, waits for the accepted ones, and stops the replicas. A write that takes
     * longer than the timeout ends with an unknown outcome. Do not call this on the event loop.
     */
    public void stop(Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        run(scheduler::drain);
        while (!isDead && hasPendingRequests() && System.nanoTime() - end < 0)
            LockSupport.parkNanos(DRAIN_POLL_NANOS);
        postAll(new ReplicaInput.Stop());
    }

    /** Stops running replicas and tasks, so nothing more is acknowledged. Thread-safe. */
    public void halt() {
        isDead = true;
    }

    private boolean hasPendingRequests() {
        return loop.submit(scheduler::requests).syncUninterruptibly().getNow() > 0;
    }

    @Override
    public void post(GroupId group, ReplicaInput input) {
        if (loop.inEventLoop()) {
            scheduler.post(group, input);
            schedulePass();
        } else {
            run(() -> scheduler.post(group, input));
        }
    }

    @Override
    public void postAll(ReplicaInput input) {
        if (loop.inEventLoop()) {
            scheduler.postAll(input);
            schedulePass();
        } else {
            run(() -> scheduler.postAll(input));
        }
    }

    /** Runs a task on the loop, while no replica runs. Drops the task if the loop has ended. */
    public void run(Runnable task) {
        try {
            loop.execute(() -> {
                guard(task);
                schedulePass();
            });
        } catch (RejectedExecutionException ended) {
            if (!loop.isShuttingDown()) throw ended;
        }
    }

    /** The number of inputs that were queued for all replicas when the loop last ran them. */
    public int mailboxDepth() {
        return mailboxDepth;
    }

    /** How many requests were refused because too many were in flight. */
    public long refused() {
        return refused;
    }

    /** Schedules a run of the replicas, unless one is pending. Call only on the loop. */
    public void schedulePass() {
        if (isPassScheduled || loop.isShuttingDown()) return;
        isPassScheduled = true;
        loop.execute(() -> guard(this::pass));
    }

    private void pass() {
        isPassScheduled = true;
        long begun = clock.getAsLong();
        if (begun > dueNanos) scheduler.delayed(begun, begun - dueNanos);
        mailboxDepth = scheduler.pass();
        refused = scheduler.refused();
        long now = clock.getAsLong();
        pauses.running(now);
        afterPass.accept(now);
        if (now - begun >= LONG_PASS_NANOS && !loop.isShuttingDown()) {
            // Use a timer for the next run of the replicas, so that sockets are served first. Netty
            // runs all queued tasks before any I/O. Responses can keep refilling that queue, and so
            // starve the sockets.
            dueNanos = now;
            var _ = loop.schedule(() -> guard(this::pass), 0, TimeUnit.NANOSECONDS);
            return;
        }
        isPassScheduled = false;
        dueNanos = Math.clamp(scheduler.wakeNanos(), now, now + IDLE_NANOS_MAX);
        wakeAt(dueNanos, now);
    }

    /** Sets a timer to run the replicas. Even with no delay, a timer lets pending I/O run first. */
    private void wakeAt(long nanos, long now) {
        if (nanos >= alarmNanos || loop.isShuttingDown()) return;
        alarm.ifPresent(later -> later.cancel(false));
        alarmNanos = nanos;
        alarm = Optional.of(loop.schedule(this::wake, nanos - now, TimeUnit.NANOSECONDS));
    }

    private void wake() {
        alarm = Optional.empty();
        alarmNanos = Long.MAX_VALUE;
        schedulePass();
    }

    /** Runs a task at once; anything that it throws stops the node. Call only on the loop. */
    public void guard(Runnable task) {
        if (isDead) return;
        try {
            task.run();
        } catch (Throwable broken) {
            isDead = true;
            fatal.accept(broken);
        }
    }
}
