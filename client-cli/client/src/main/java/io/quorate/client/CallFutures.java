package io.quorate.client;

import io.quorate.client.internal.Log;
import io.quorate.client.internal.call.ClientContext;
import io.quorate.client.internal.call.LoopTask;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Connects calls to futures, and waits for futures that the event loop completes. */
final class CallFutures {

    private CallFutures() {}

    /** A blocking wait for a result, which can be interrupted. */
    interface Wait<T> {

        T await() throws InterruptedException;
    }

    /**
     * Waits for a result. An interrupt cancels the call, but the wait goes on, so that the caller
     * learns whether the operation took effect. The interrupt flag stays set.
     */
    static <T> T uninterruptibly(Wait<T> wait, Runnable cancel) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return wait.await();
                } catch (InterruptedException interrupt) {
                    interrupted = true;
                    cancel.run();
                }
            }
        } finally {
            if (interrupted) Thread.currentThread().interrupt();
        }
    }

    /** Waits for the result of a future that can fail only with a {@link KvException}. */
    static <T> T result(CompletableFuture<T> future) {
        Runnable cancel =
                future instanceof CallFuture<?> ours ? () -> ours.cancelCall.run() : () -> {};
        return uninterruptibly(() -> get(future), cancel);
    }

    /** As {@link #result}, but an interrupt ends the wait. */
    static <T> T get(CompletableFuture<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof KvException why) throw why.thrownHere();
            throw new IllegalStateException(failed.getCause());
        }
    }

    /** The original failure, without the CompletionException that a future may wrap around it. */
    static Throwable unwrapped(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    /** Calls a function when a future has ended. */
    static <T> void then(
            CompletableFuture<T> future, BiConsumer<? super T, ? super Throwable> next) {
        var unused = future.whenComplete(next);
    }

    static <T> void then(
            CompletableFuture<T> future, Consumer<T> succeeded, Consumer<Throwable> failed) {
        then(
                future,
                (result, failure) -> {
                    if (failure == null) succeeded.accept(result);
                    else failed.accept(failure);
                });
    }

    /**
     * Converts a future's result into a resource, such as a held lock.
     *
     * @param unwanted releases the resource if the returned future was already cancelled or
     *     completed
     */
    static <S, T> CompletableFuture<T> converted(
            CompletableFuture<S> source, Function<S, T> convert, Consumer<T> unwanted) {
        var future = new CompletableFuture<T>();
        Consumer<S> succeeded =
                result -> {
                    T value = convert.apply(result);
                    if (!future.complete(value)) unwanted.accept(value);
                };
        then(source, succeeded, future::completeExceptionally);
        return future;
    }

    /** Starts a call that completes a future. If the request is invalid, the future fails. */
    static <T> CallFuture<T> start(ClientContext core, Function<Completion<T>, LoopTask> call) {
        var future = new CallFuture<T>();
        try {
            future.begin(core, call.apply(future));
        } catch (KvException notSent) {
            future.failed(notSent);
        }
        return future;
    }

    /**
     * A call's future, through which the call can be cancelled. When the call finishes, the future
     * drops its reference to it. Otherwise a user who keeps many futures would keep all their
     * requests in memory.
     */
    static final class CallFuture<T> extends CompletableFuture<T> implements Completion<T> {

        private volatile Runnable cancelCall = () -> {};

        @Override
        public void succeeded(T result) {
            complete(result);
            cancelCall = () -> {};
        }

        @Override
        public void failed(KvException why) {
            completeExceptionally(why);
            cancelCall = () -> {};
        }

        /** Starts the call that will complete this future. */
        void begin(ClientContext core, LoopTask made) {
            cancelCall = () -> core.cancel(made);
            core.loop.execute(made);
        }

        /** Cancels the future and its call. A write's outcome is then unknown to the caller. */
        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            boolean cancelled = super.cancel(mayInterruptIfRunning);
            if (cancelled) cancelCall.run();
            return cancelled;
        }
    }

    /** Catches the exceptions of a user's completion, so that they do not stop the event loop. */
    record Guarded<T>(Completion<? super T> completion) implements Completion<T> {

        private static final String THREW = "A completion threw an exception, which it must not do";

        @Override
        public void succeeded(T result) {
            try {
                completion.succeeded(result);
            } catch (RuntimeException | Error thrown) {
                Log.warn(THREW, thrown);
            }
        }

        @Override
        public void failed(KvException why) {
            try {
                completion.failed(why);
            } catch (RuntimeException | Error thrown) {
                Log.warn(THREW, thrown);
            }
        }
    }
}
