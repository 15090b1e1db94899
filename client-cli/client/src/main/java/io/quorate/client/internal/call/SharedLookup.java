package io.quorate.client.internal.call;

import io.quorate.client.core.Failure;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.loop.TimerWheel;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A lookup whose result several calls need before they can be sent. The client asks the cluster
 * only once, then resumes the calls in arrival order. Owned by the event loop.
 */
public final class SharedLookup<T> {

    /**
     * How long a call keeps waiting for the lookup after the call's deadline. If the lookup fails
     * in that time, the call gets the lookup's error, which is more informative than a timeout.
     */
    private static final long GRACE_NANOS = 20_000_000L;

    interface Request<T> {
        void send(long deadlineNanos, Consumer<T> found, Consumer<Failure> failed);
    }

    private final ClientContext core;
    private final Request<T> request;
    private final Predicate<Reason> isRetried;
    private final String timeoutMessage;
    private final Set<Waiter> waiters = new LinkedHashSet<>();
    private Optional<T> known = Optional.empty();
    private boolean isInFlight;

    /**
     * Creates a lookup that retries transient failures. Such lookups are used to find a keyspace's
     * group, and to register the client for exactly-once writes.
     */
    SharedLookup(ClientContext core, Request<T> request) {
        this(core, request, Reason::mayPass, "the keyspace's group was not reached in time");
    }

    /**
     * @param isRetried given the reason why the lookup failed, says whether the calls keep waiting
     * @param timeoutMessage the message for a call that times out while it waits
     */
    SharedLookup(
            ClientContext core,
            Request<T> request,
            Predicate<Reason> isRetried,
            String timeoutMessage) {
        this.isRetried = isRetried;
        this.timeoutMessage = timeoutMessage;
        this.core = core;
        this.request = request;
    }

    Optional<T> known() {
        return known;
    }

    /** Sets the result, which may have been learned elsewhere, and resumes the waiting calls. */
    void learn(T response) {
        while (!waiters.isEmpty()) {
            Waiter next = waiters.iterator().next();
            next.leave();
            next.then.accept(response);
        }
        known = Optional.of(response);
    }

    /** Whether the lookup has no result, no request in flight, and no waiting calls. */
    boolean isIdle() {
        return known.isEmpty() && !isInFlight && waiters.isEmpty();
    }

    /** Forgets the result, so that the next call looks it up again. */
    public void invalidate() {
        known = Optional.empty();
    }

    private void send() {
        if (isInFlight || waiters.isEmpty()) return;
        isInFlight = true;
        List<Waiter> callers = List.copyOf(waiters);
        long deadlineNanos = callers.get(0).deadlineNanos;
        request.send(deadlineNanos, this::answered, why -> requestFailed(callers, why));
    }

    private void answered(T response) {
        isInFlight = false;
        learn(response);
    }

    /**
     * Handles a failed lookup. Calls that began to wait after the request was sent get a new
     * request, because the error may be outdated for them.
     */
    private void requestFailed(List<Waiter> callers, Failure why) {
        for (Waiter each : isRetried.test(why.reason()) ? expiredWaiters() : callers) {
            each.fail(Failures.as(Outcome.NOT_DONE, why));
        }
        isInFlight = false;
        send();
    }

    private List<Waiter> expiredWaiters() {
        long now = System.nanoTime();
        return waiters.stream().filter(each -> each.deadlineNanos - now < GRACE_NANOS).toList();
    }

    /** A call that waits for the lookup. It counts toward the client's limit on open calls. */
    final class Waiter implements LoopTask, TimerWheel.Task {

        private final TimerWheel.Timer timer = new TimerWheel.Timer(this);
        private final long deadlineNanos;
        private final Consumer<T> then;
        private final Consumer<Failure> failed;

        Waiter(long deadlineNanos, Consumer<T> then, Consumer<Failure> failed) {
            this.deadlineNanos = deadlineNanos;
            this.then = then;
            this.failed = failed;
        }

        @Override
        public void run() {
            if (!core.tryAdmit()) {
                failed.accept(Failures.TOO_MANY_CALLS);
                return;
            }
            waiters.add(this);
            core.loop.wheel.arm(timer, System.nanoTime(), deadlineNanos + GRACE_NANOS);
            send();
        }

        @Override
        public void cancel() {
            fail(Failures.notDone(Reason.CANCELLED, ""));
        }

        @Override
        public void elapsed(long nowNanos) {
            fail(Failures.notDone(Reason.DEADLINE_PASSED, timeoutMessage));
        }

        private void fail(Failure why) {
            if (!waiters.contains(this)) return;
            leave();
            failed.accept(why);
        }

        private void leave() {
            waiters.remove(this);
            core.loop.wheel.disarm(timer);
            core.callEnded();
        }
    }
}
