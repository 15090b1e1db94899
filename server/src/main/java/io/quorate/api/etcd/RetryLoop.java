package io.quorate.api.etcd;

import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoop;
import io.quorate.call.GrpcErrors;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Retries an operation until it succeeds or fails permanently. etcd clients do not retry writes, so
 * the member retries on their behalf during an election. Runs on the event loop.
 */
final class RetryLoop<T> {

    /** How long a member retries. That is etcd's request timeout, and longer than an election. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(7);

    /** The pause between two attempts, unless the failure asks for a longer one. */
    static final long PAUSE_MILLIS = 25;

    private final EventLoop loop;
    private final Supplier<CompletableFuture<T>> attempt;
    private final Predicate<StatusRuntimeException> retries;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    /**
     * Creates a retry loop, without making an attempt yet.
     *
     * @param attempt makes one attempt. If it throws a gRPC error, that attempt has failed
     * @param retries whether to try again after a failure. The loop has no time limit of its own,
     *     so this predicate should check {@link #hasTime}
     */
    RetryLoop(
            EventLoop loop,
            Supplier<CompletableFuture<T>> attempt,
            Predicate<StatusRuntimeException> retries) {
        this.loop = loop;
        this.attempt = attempt;
        this.retries = retries;
    }

    /** Whether an operation that started at this time may still be retried. */
    static boolean hasTime(long startNanos) {
        return System.nanoTime() - startNanos < TIMEOUT_NANOS;
    }

    /** Makes the first attempt at once. The result is that of the last attempt. */
    CompletableFuture<T> start() {
        try {
            var _ = attempt.get().whenComplete(this::ended);
        } catch (StatusRuntimeException refusal) {
            failed(refusal);
        }
        return result;
    }

    /** Starts retrying after the caller has made the first attempt itself, and it failed. */
    CompletableFuture<T> startAfter(StatusRuntimeException failure) {
        failed(failure);
        return result;
    }

    private void ended(T value, Throwable failure) {
        if (failure == null) result.complete(value);
        else failed(EtcdErrors.status(failure));
    }

    private void failed(StatusRuntimeException failure) {
        if (!retries.test(failure)) {
            result.completeExceptionally(failure);
            return;
        }
        long millis = Math.max(PAUSE_MILLIS, GrpcErrors.detailOf(failure).getRetryAfterMs());
        // Run the next attempt through thenCompose, so that an unexpected exception from the
        // attempt fails the loop's result. Thrown directly in the timer task, the exception would
        // be lost.
        var paused = new CompletableFuture<Void>();
        var _ = paused.thenCompose(_ -> attempt.get()).whenComplete(this::ended);
        var _ = loop.schedule(() -> paused.complete(null), millis, TimeUnit.MILLISECONDS);
    }
}
