package io.quorate.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A future for users. The event loop completes its source. An executor then completes the future
 * itself and runs its stages, so none of them runs on the event loop. A thread that waits for the
 * future or reads its state uses the source, and does not depend on the executor.
 */
final class UserFuture<T> extends CompletableFuture<T> {

    private final ClientContext core;
    private final CompletableFuture<T> source;
    private final Consumer<T> unwanted;
    private Optional<Throwable> caller;
    private Optional<CompletableFuture<Object>> either = Optional.empty();
    private volatile boolean isObserved;

    private UserFuture(
            ClientContext core,
            CompletableFuture<T> source,
            Consumer<T> unwanted,
            Throwable caller) {
        this.core = core;
        this.source = source;
        this.unwanted = unwanted;
        this.caller = Optional.of(caller);
    }

    /** The future for the user, in place of the one that the event loop completes. */
    static <T> UserFuture<T> of(ClientContext core, CompletableFuture<T> source) {
        return of(core, source, new Throwable());
    }

    /**
     * The same for a call that is one of very many.
     *
     * @param caller has the stack for a failure, because taking the stack for each call would cost
     *     too much
     */
    static <T> UserFuture<T> of(ClientContext core, CompletableFuture<T> source, Throwable caller) {
        return new UserFuture<>(core, source, result -> {}, caller).begun();
    }

    /**
     * The same for a result that must be released if nobody takes it. If the user ends the future
     * before the result comes, as {@link #completeOnTimeout} and {@link #orTimeout} do, this
     * cancels the source.
     *
     * @param unwanted gets a result that comes after that
     */
    static <T> UserFuture<T> of(
            ClientContext core, CompletableFuture<T> source, Consumer<T> unwanted) {
        var future = new UserFuture<>(core, source, unwanted, new Throwable()).begun();
        CallFutures.then(future, (result, why) -> source.cancel(false));
        return future;
    }

    private UserFuture<T> begun() {
        if (source.isDone()) follow();
        else CallFutures.then(source, (result, why) -> sourceIsDone());
        return this;
    }

    private void sourceIsDone() {
        trace();
        caller = Optional.empty(); // a stack takes much more memory than a result
        core.callbacks().execute(this::follow);
    }

    /** Gives a failure the stack of its caller, before anybody can see the failure. */
    private void trace() {
        Optional<Throwable> stack = caller;
        if (stack.isEmpty() || !source.isCompletedExceptionally()) return;
        CallFutures.then(
                source,
                (result, why) -> {
                    Throwable cause = why instanceof CompletionException ? why.getCause() : why;
                    if (cause instanceof KvException) {
                        cause.setStackTrace(stack.get().getStackTrace());
                    }
                });
    }

    /**
     * Whether the user has waited for the result, has added a stage to it, has checked whether it
     * is a failure, or has cancelled it.
     */
    boolean isObserved() {
        return isObserved || getNumberOfDependents() > 0;
    }

    /** Whether a stage or a thread waits for this future now. */
    synchronized boolean isAwaited() {
        if (either.isEmpty()) return getNumberOfDependents() > 0;
        return getNumberOfDependents() > 1 || either.get().getNumberOfDependents() > 0;
    }

    /** Java calls this for each stage that is added to this future. */
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        isObserved = true;
        return new CompletableFuture<>();
    }

    /** Completes this with the result of the source. */
    private void follow() {
        if (getNumberOfDependents() > 0) isObserved = true;
        CallFutures.then(
                source,
                (result, why) -> {
                    if (why != null) super.completeExceptionally(why);
                    else if (!super.complete(result)) unwanted.accept(result);
                });
    }

    /**
     * Completes when this or its source does, and never with a failure. All waiting threads share
     * it.
     */
    private synchronized CompletableFuture<Object> either() {
        if (core.isOnLoop()) {
            throw new IllegalStateException("the client's event loop would wait for itself");
        }
        if (either.isEmpty()) {
            either = Optional.of(anyOf(this, source).exceptionally(why -> why));
        }
        return either.get();
    }

    @Override
    public T join() {
        isObserved = true;
        if (!isDone()) either().join();
        trace();
        return super.isDone() ? super.join() : source.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        isObserved = true;
        if (!isDone()) either().get();
        trace();
        return super.isDone() ? super.get() : source.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        isObserved = true;
        if (!isDone()) either().get(timeout, unit);
        trace();
        return super.isDone() ? super.get() : source.get();
    }

    @Override
    public T getNow(T absent) {
        isObserved = true;
        return super.isDone() ? super.getNow(absent) : source.getNow(absent);
    }

    /** Overrides what Java has from 19 on. */
    public T resultNow() {
        if (isDone() && !isCompletedExceptionally()) return join();
        throw new IllegalStateException("there is no result");
    }

    /** Overrides what Java has from 19 on. */
    public Throwable exceptionNow() {
        try {
            if (isCompletedExceptionally()) join();
        } catch (CompletionException failed) {
            return failed.getCause();
        }
        throw new IllegalStateException("there is no exception");
    }

    @Override
    public boolean isDone() {
        return super.isDone() || source.isDone();
    }

    @Override
    public boolean isCompletedExceptionally() {
        isObserved = true;
        return super.isDone()
                ? super.isCompletedExceptionally()
                : source.isCompletedExceptionally();
    }

    @Override
    public boolean isCancelled() {
        return super.isDone() ? super.isCancelled() : source.isCancelled();
    }

    /** The result of the source cannot be replaced: a thread may have taken it already. */
    @Override
    public boolean complete(T value) {
        return !source.isDone() && super.complete(value);
    }

    /** As {@link #complete}. */
    @Override
    public boolean completeExceptionally(Throwable why) {
        return !source.isDone() && super.completeExceptionally(why);
    }

    /** Ends the call too. The outcome of a write is then unknown to the caller. */
    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        if (isDone()) return isCancelled();
        boolean isCancelled = super.cancel(mayInterruptIfRunning);
        if (isCancelled) {
            isObserved = true;
            source.cancel(mayInterruptIfRunning);
        }
        return isCancelled;
    }
}
