package io.quorate.client.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The unanswered operations of a pipeline in the order of the calls: first those that a member
 * rejected, then those in flight, then those not yet sent. An operation that times out or is
 * cancelled in flight keeps its place until its result comes, and is not sent again.
 */
final class PendingOperations<O> {

    private final List<Piped<O>> rejected = new ArrayList<>();
    private final ArrayDeque<Piped<O>> sent = new ArrayDeque<>();
    private final ArrayDeque<Piped<O>> waiting = new ArrayDeque<>();
    private int plainWritesAwaited;
    private long batches;

    void add(Piped<O> operation) {
        waiting.add(operation);
    }

    boolean anyWaits() {
        return !waiting.isEmpty();
    }

    boolean anyIsSent() {
        return !sent.isEmpty();
    }

    /**
     * Whether a caller awaits a write that was sent without exactly-once protection. If the stream
     * ended now, that write's outcome would be unknown.
     */
    boolean isPlainWriteAwaited() {
        return plainWritesAwaited > 0;
    }

    /** Whether the maximum of unanswered batches is reached. */
    boolean isFull() {
        return anyIsSent() && batches - sent.peek().batch >= PipelineMachine.BATCHES_UNANSWERED_MAX;
    }

    /**
     * Takes the waiting operations that fit into a batch, and counts them as sent.
     *
     * @param tooLate receives the operations that are not sent because their deadline has passed or
     *     is too near
     */
    List<O> nextBatch(long nowNanos, Consumer<Piped<O>> tooLate) {
        int max = PipelineMachine.BATCH_OPERATIONS_MAX;
        List<O> batch = new ArrayList<>(Math.min(waiting.size(), max));
        int bytes = 0;
        while (anyWaits() && batch.size() < max) {
            Piped<O> next = waiting.peek();
            boolean isClosed =
                    !batch.isEmpty() && bytes + next.bytes > PipelineMachine.BATCH_BYTES_MAX;
            if (isClosed) break;
            waiting.poll();
            if (next.isTooLate(nowNanos)) {
                tooLate.accept(next);
                continue;
            }
            bytes += next.bytes;
            next.isSent = true;
            next.batch = batches;
            sent.add(next);
            if (next.kind == CallKind.WRITE) plainWritesAwaited++;
            batch.add(next.operation());
        }
        if (!batch.isEmpty()) batches++;
        return batch;
    }

    /** Removes and returns the oldest sent operation. Called when its result arrives. */
    Piped<O> answered() {
        Piped<O> next = sent.poll();
        next.isSent = false;
        if (next.kind == CallKind.WRITE && !next.isCompleted) plainWritesAwaited--;
        return next;
    }

    /** Drops a timed-out or cancelled operation. One already sent stays queued until answered. */
    void dropped(Piped<O> operation) {
        if (!operation.isSent) {
            if (!waiting.remove(operation)) rejected.remove(operation);
        } else if (operation.kind == CallKind.WRITE) {
            plainWritesAwaited--;
        }
    }

    /**
     * Removes and returns the operations that were rejected and await a retry. Called when a later
     * write has succeeded: retrying them now would run them out of the pipeline's order.
     */
    List<Piped<O>> overtaken() {
        if (rejected.isEmpty()) return List.of();
        List<Piped<O>> all = List.copyOf(rejected);
        rejected.clear();
        return all;
    }

    /** Keeps a refused operation, to send it again before all later ones. */
    void rejected(Piped<O> operation) {
        operation.markRejected();
        rejected.add(operation);
    }

    /**
     * Requeues the operations of an ended stream, in their order and before all others.
     *
     * @param unanswered receives each operation that had no result
     */
    void streamEnded(Consumer<Piped<O>> unanswered) {
        List<Piped<O>> first = new ArrayList<>(rejected);
        rejected.clear();
        while (anyIsSent()) {
            Piped<O> each = answered();
            unanswered.accept(each);
            first.add(each);
        }
        for (int i = first.size() - 1; i >= 0; i--) {
            if (!first.get(i).isCompleted) waiting.addFirst(first.get(i));
        }
    }

    /**
     * Returns all operations, so that the caller can fail them. Those in flight stay queued, so
     * that arriving results are still matched to the right operations.
     */
    List<Piped<O>> giveUp() {
        List<Piped<O>> all = new ArrayList<>(rejected);
        all.addAll(sent);
        all.addAll(waiting);
        waiting.clear();
        rejected.clear();
        return all;
    }
}
