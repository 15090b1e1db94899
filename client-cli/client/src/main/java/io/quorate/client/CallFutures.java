package io.quorate.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Waits for results of an event loop. */
final class CallFutures {

    private CallFutures() {}

    /** Something to wait for. */
    interface Wait<T> {

        /** Waits for it. */
        T await() throws InterruptedException;
    }

    /**
     * Waits. Interrupting the thread cancels the call, whose end then says whether the operation
     * took effect. The interrupt flag stays set.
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

    /** The result of a future that fails with {@link KvException} alone. */
    static <T> T result(CompletableFuture<T> future) {
        return uninterruptibly(
                () -> {
                    try {
                        return future.get();
                    } catch (ExecutionException failed) {
                        if (failed.getCause() instanceof KvException why) throw why.thrownHere();
                        throw new IllegalStateException(failed.getCause());
                    }
                },
                () -> cancel(future));
    }

    private static void cancel(CompletableFuture<?> future) {
        if (future instanceof CallFuture<?> ours) ours.cancelCall();
    }

    /** Calls a function when a future has ended. */
    static <T> void then(
            CompletableFuture<T> future, BiConsumer<? super T, ? super Throwable> next) {
        var unused = future.whenComplete(next);
    }

    /**
     * Makes and begins a call that completes a future. If the request is invalid, the future fails.
     */
    static <T> CallFuture<T> start(Function<CallFuture<T>, LoopTask> call) {
        var future = new CallFuture<T>();
        try {
            future.begin(call.apply(future));
        } catch (KvException notSent) {
            future.failed(notSent);
        }
        return future;
    }

    /**
     * A future that completes a call and can end it. It drops the call when that has ended: the
     * call has the request, and a user may keep the futures of very many calls.
     */
    static final class CallFuture<T> extends CompletableFuture<T> implements Completion<T> {

        private volatile Optional<LoopTask> call = Optional.empty();

        @Override
        public void succeeded(T result) {
            complete(result);
            call = Optional.empty();
        }

        @Override
        public void failed(KvException why) {
            completeExceptionally(why);
            call = Optional.empty();
        }

        /** Begins the call that completes this. */
        void begin(LoopTask made) {
            call = Optional.of(made);
            made.begin();
        }

        private void cancelCall() {
            call.ifPresent(LoopTask::cancelFromOutside);
        }

        /** Ends the call too. The outcome of a write is then unknown to the caller. */
        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            boolean cancelled = super.cancel(mayInterruptIfRunning);
            if (cancelled) cancelCall();
            return cancelled;
        }
    }
}
