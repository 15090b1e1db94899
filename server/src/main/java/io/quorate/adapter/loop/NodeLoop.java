package io.quorate.adapter.loop;

import io.netty.channel.EventLoop;
import io.quorate.core.engine.EngineStatus;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.Failure;
import io.quorate.replica.Replica;
import io.quorate.replica.ReplicaStatus;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Drives one replica on one event loop. Any thread may call {@link #post}. On the loop itself it
 * only adds to a queue. The mailbox holds client requests up to a limit, and the node's own
 * messages, which the engine's windows limit.
 *
 * <p>It is created before the replica, because the replica's ports need it to return their results.
 */
public final class NodeLoop implements Arrivals {

    /** How often a stop looks whether all requests are answered. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final EventLoop loop;
    private final int requestsMax;
    private final LongConsumer turnTook;
    private final Consumer<Throwable> fatal;
    private final LongSupplier clock;

    private final ArrayDeque<Arrival> mailbox = new ArrayDeque<>();
    private Replica replica;
    private int requestsInMailbox;
    private boolean isTurnScheduled;
    private boolean isStatusDue;
    private boolean isDead;
    private Optional<Failure> obstacle = Optional.empty();
    private volatile ReplicaStatus status;
    private volatile int mailboxDepth;
    private volatile long refused;

    /**
     * Creates a loop that uses the time since the machine was booted.
     *
     * @param requestsMax how many client requests may wait in the mailbox or be in flight
     * @param turnTook learns how long each turn took, in nanoseconds
     * @param fatal learns of everything that a turn throws; it must end the process
     */
    public NodeLoop(
            EventLoop loop, int requestsMax, LongConsumer turnTook, Consumer<Throwable> fatal) {
        this(loop, requestsMax, turnTook, fatal, TimeSinceBoot.ofThisMachine());
    }

    /**
     * @param clock called only on the loop; it must continue while the machine is suspended
     */
    NodeLoop(
            EventLoop loop,
            int requestsMax,
            LongConsumer turnTook,
            Consumer<Throwable> fatal,
            LongSupplier clock) {
        this.loop = loop;
        this.requestsMax = requestsMax;
        this.turnTook = turnTook;
        this.fatal = fatal;
        this.clock = clock;
    }

    /** Sets the replica to drive. Nothing may be posted before. */
    public void drive(Replica driven) {
        replica = driven;
        status = driven.status();
    }

    /** Starts the ticks. */
    public void start(long tickNanos) {
        loop.scheduleAtFixedRate(this::tick, 0, tickNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Takes no more requests, waits until the accepted ones are answered, and stops the replica. A
     * write that takes longer than the patience ends with an unknown outcome. Not on the loop.
     */
    public void stop(Duration patience) {
        long end = System.nanoTime() + patience.toNanos();
        loop.submit(() -> refuseAll(Optional.of(new Failure.ShuttingDown()))).syncUninterruptibly();
        while (owesAnswers() && System.nanoTime() - end < 0) LockSupport.parkNanos(LOOK_NANOS);
        post(new Arrival.Stop());
    }

    private boolean owesAnswers() {
        return loop.submit(replica::requestsInFlight).syncUninterruptibly().getNow() > 0;
    }

    /** Refuses every request from now on, or stops doing so. On the loop. */
    public void refuseAll(Optional<Failure> why) {
        obstacle = why;
    }

    /** Whether every request is refused. */
    public boolean isRefusing() {
        return obstacle.isPresent();
    }

    private void tick() {
        if (obstacle.isPresent() && isIdle()) {
            status = replica.status();
            return;
        }
        isStatusDue = true;
        add(new Arrival.Tick());
    }

    /** A node that does not lead and owes no answer needs no ticks. */
    private boolean isIdle() {
        return replica.requestsInFlight() == 0
                && replica.status().engine().role() != EngineStatus.Role.LEADER;
    }

    @Override
    public void post(Arrival arrival) {
        if (loop.inEventLoop()) {
            add(arrival);
        } else {
            postFromElsewhere(arrival);
        }
    }

    /** If the loop has ended, the node is stopping, and the arrival does not matter. */
    private void postFromElsewhere(Arrival arrival) {
        try {
            loop.execute(() -> add(arrival));
        } catch (RejectedExecutionException ended) {
            if (!loop.isShuttingDown()) throw ended;
        }
    }

    /** On the loop, this is a new status. Other threads see the one of the last tick. */
    @Override
    public ReplicaStatus status() {
        return loop.inEventLoop() ? replica.status() : status;
    }

    /** The number of arrivals that the last turn found. */
    public int mailboxDepth() {
        return mailboxDepth;
    }

    /** The number of requests refused because of the limit on requests in flight. */
    public long refused() {
        return refused;
    }

    private void add(Arrival arrival) {
        if (arrival instanceof Arrival.Request request) {
            if (obstacle.isPresent()) {
                request.refuse(obstacle.get());
                return;
            }
            if (replica.requestsInFlight() + requestsInMailbox >= requestsMax) {
                replica.refuse(request);
                refused = refused + 1;
                return;
            }
            requestsInMailbox++;
        }
        mailbox.add(arrival);
        if (isTurnScheduled) return;
        isTurnScheduled = true;
        loop.execute(this::turn);
    }

    /** Runs a turn. Everything that it throws is logged and ends the process. */
    private void turn() {
        if (isDead) return;
        isTurnScheduled = false;
        requestsInMailbox = 0;
        mailboxDepth = mailbox.size();
        try {
            long begun = clock.getAsLong();
            replica.turn(begun, mailbox);
            if (isStatusDue) status = replica.status();
            isStatusDue = false;
            turnTook.accept(clock.getAsLong() - begun);
        } catch (Throwable broken) {
            isDead = true;
            fatal.accept(broken);
        }
    }
}
