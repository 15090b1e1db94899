package io.quorate.client.internal.route;

import io.quorate.client.core.Failure;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.Failures;
import io.quorate.client.internal.call.LoopTask;
import io.quorate.client.internal.call.ResponseHandler;

import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Keeps a pipeline's order across groups, such as the partitions of a keyspace. A stream orders
 * only the operations of its own group. So an operation is sent only after all earlier operations
 * for other groups have ended. Owned by the event loop.
 */
public final class PipelineOrder {

    private static final Failure CANCELLED = Failures.notDone(Reason.CANCELLED, "");
    private static final Failure TOO_LATE =
            Failures.notDone(
                    Reason.DEADLINE_PASSED,
                    "an earlier operation of the pipeline got no answer from another partition");

    /** The operations that have not been sent, by the order of their calls. */
    private final NavigableMap<Long, Operation<?>> waiting = new TreeMap<>();

    /** The group of all operations that have been sent and have not ended. */
    private int sentGroup;

    private int sentCount;
    private long lastAnswerNanos = System.nanoTime();
    private boolean isSending;

    /** Where an operation goes, and what sends it there. {@code send} gets the deadline. */
    private record Target(int group, long deadlineNanos, LongConsumer send) {}

    /** Sends the first operations that may go. A send can end at once, and so call this again. */
    private void sendNext() {
        if (isSending) return;
        isSending = true;
        try {
            while (!waiting.isEmpty() && waiting.firstEntry().getValue().mayBeSent())
                waiting.pollFirstEntry().getValue().send();
        } finally {
            isSending = false;
        }
    }

    /** One operation of the pipeline. It passes its result on to the caller's handler. */
    public final class Operation<R> implements ResponseHandler<R> {

        private final ResponseHandler<R> caller;
        private final long timeoutNanos;
        private Optional<Target> target = Optional.empty();
        private long turn;
        private boolean isSent;
        private boolean hasWaited;

        public Operation(ResponseHandler<R> caller, long timeoutNanos) {
            this.caller = caller;
            this.timeoutNanos = timeoutNanos;
        }

        /** Holds back all later operations while this one looks for its group. */
        void enqueue(long itsTurn) {
            leave();
            turn = itsTurn;
            target = Optional.empty();
            waiting.put(turn, this);
        }

        /** The step that waits for the earlier operations, and then runs {@code send}. */
        LoopTask sendTo(int group, long deadlineNanos, LongConsumer send) {
            return new LoopTask() {
                @Override
                public void run() {
                    target = Optional.of(new Target(group, deadlineNanos, send));
                    sendNext();
                    hasWaited = !isSent;
                }

                @Override
                public void cancel() {
                    if (waiting.containsKey(turn)) failed(CANCELLED);
                }
            };
        }

        private boolean mayBeSent() {
            return target.isPresent() && (sentCount == 0 || target.get().group() == sentGroup);
        }

        /**
         * The timeout of an operation that has waited counts from the pipeline's last answer. So a
         * long queue fails only if a partition is silent, and then all of it fails in one timeout.
         */
        private void send() {
            Target to = target.orElseThrow();
            long deadline = to.deadlineNanos();
            if (hasWaited) deadline += Math.max(0, lastAnswerNanos + timeoutNanos - deadline);
            if (hasWaited && deadline - System.nanoTime() <= 0) {
                failed(TOO_LATE);
                return;
            }
            isSent = true;
            sentGroup = to.group();
            sentCount++;
            to.send().accept(deadline);
        }

        private void leave() {
            if (isSent) sentCount--;
            else waiting.remove(turn);
            isSent = false;
        }

        @Override
        public Origin decode(R response) {
            return caller.decode(response);
        }

        @Override
        public void succeeded() {
            lastAnswerNanos = System.nanoTime();
            leave();
            caller.succeeded();
            sendNext();
        }

        @Override
        public void failed(Failure why) {
            if (isSent && !why.reason().mayPass()) lastAnswerNanos = System.nanoTime();
            leave();
            caller.failed(why);
            sendNext();
        }
    }
}
