package io.quorate.client;

import io.quorate.client.core.Reason;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Something that calls must know before they can leave. The client asks the cluster once for all of
 * them, and they go on in the order in which they came. Owned by the event loop.
 *
 * @param <T> the answer
 */
final class Inquiry<T> {

    /**
     * A call waits so much beyond its deadline, because the question's failure says more than its
     * own.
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

    /** About a keyspace's group. It asks again as long as that may help. */
    Inquiry(Core core, Question<T> question) {
        this(core, question, Reason::mayPass, "the keyspace's group was not reached in time");
    }

    /**
     * @param isAskedAgain whether the calls wait on after the question has failed for a reason
     * @param overdue what a call is told whose time ends while it waits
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

    /** The answer has come, perhaps by another way. */
    void learn(T answer) {
        while (!waiters.isEmpty()) {
            Waiter next = waiters.iterator().next();
            next.leave();
            next.then.accept(answer);
        }
        known = Optional.of(answer);
    }

    /** Whether it has no answer, and is not after one. */
    boolean isIdle() {
        return known.isEmpty() && !isAsking && waiters.isEmpty();
    }

    /** The answer no longer holds. */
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

    /** A call that waits for the answer. It counts as outstanding. */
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
