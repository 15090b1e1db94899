package io.quorate.client;

import io.quorate.client.core.Reason;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A lookup that calls wait for before they can be sent. The client asks the cluster once for all of
 * them, and they continue in the order in which they came. Owned by the event loop.
 *
 * @param <T> the result
 */
final class Inquiry<T> {

    /**
     * A call waits this long beyond its deadline, because the lookup's error says more than a timeout.
     */
    private static final long GRACE_NANOS = 20_000_000L;

    /** Asks the cluster. */
    interface Question<T> {
        void ask(long deadlineNanos, Completion<T> answer);
    }

    private final Core core;
    private final Question<T> question;
    private final Predicate<Reason> isAskedAgain;
    private final String overdue;
    private final Set<Waiter> waiters = new LinkedHashSet<>();
    private Optional<T> known = Optional.empty();
    private boolean isAsking;

    /** A lookup of a keyspace's group. It retries as long as that may help. */
    Inquiry(Core core, Question<T> question) {
        this(core, question, Reason::mayPass, "the keyspace's group was not reached in time");
    }

    /**
     * @param isAskedAgain whether the calls keep waiting after the request has failed for this reason
     * @param overdue the message for a call that times out while it waits
     */
    Inquiry(Core core, Question<T> question, Predicate<Reason> isAskedAgain, String overdue) {
        this.isAskedAgain = isAskedAgain;
        this.overdue = overdue;
        this.core = core;
        this.question = question;
    }

    Optional<T> known() {
        return known;
    }

    /** The result has arrived, perhaps from another source. */
    void learn(T answer) {
        while (!waiters.isEmpty()) {
            Waiter next = waiters.iterator().next();
            next.leave();
            next.then.accept(answer);
        }
        known = Optional.of(answer);
    }

    /** Whether it has no result, and no request is in flight. */
    boolean isIdle() {
        return known.isEmpty() && !isAsking && waiters.isEmpty();
    }

    /** The result is no longer valid. */
    void forget() {
        known = Optional.empty();
    }

    private void ask() {
        if (isAsking || waiters.isEmpty()) return;
        isAsking = true;
        List<Waiter> askers = List.copyOf(waiters);
        question.ask(
                askers.get(0).deadlineNanos,
                new Completion<>() {
                    @Override
                    public void succeeded(T answer) {
                        isAsking = false;
                        learn(answer);
                    }

                    @Override
                    public void failed(KvException why) {
                        // A refusal may be older than the calls that came meanwhile, so they ask
                        // again.
                        for (Waiter each : isAskedAgain.test(why.reason()) ? outOfTime() : askers) {
                            each.fail(why.ofUnsent());
                        }
                        isAsking = false;
                        ask();
                    }
                });
    }

    private List<Waiter> outOfTime() {
        long now = System.nanoTime();
        return waiters.stream().filter(each -> each.deadlineNanos - now < GRACE_NANOS).toList();
    }

    /** A call that waits for the result. It counts as outstanding. */
    final class Waiter implements TimerWheel.Sleeper {

        private final TimerWheel.Timer timer = new TimerWheel.Timer(this);
        private final long deadlineNanos;
        private final Consumer<T> then;
        private final Consumer<KvException> failed;

        Waiter(long deadlineNanos, Consumer<T> then, Consumer<KvException> failed) {
            this.deadlineNanos = deadlineNanos;
            this.then = then;
            this.failed = failed;
        }

        void begin() {
            if (!core.admits()) {
                failed.accept(KvException.of(Call.TOO_MANY_CALLS));
                return;
            }
            waiters.add(this);
            core.wheel().arm(timer, System.nanoTime(), deadlineNanos + GRACE_NANOS);
            ask();
        }

        void cancel() {
            fail(KvException.notDone(Reason.CANCELLED, ""));
        }

        @Override
        public void elapsed(long nowNanos) {
            fail(KvException.notDone(Reason.DEADLINE_PASSED, overdue));
        }

        private void fail(KvException why) {
            if (!waiters.contains(this)) return;
            leave();
            failed.accept(why);
        }

        private void leave() {
            waiters.remove(this);
            core.wheel().disarm(timer);
            core.callEnded();
        }
    }
}
