package io.quorate.client.internal.call;

import io.grpc.Context;
import io.quorate.client.core.Failure;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * A call with several steps, such as a lookup and then a request. It is constructed on the caller's
 * thread and runs on the event loop. It keeps the caller's gRPC context, so that interceptors see
 * that context in each step.
 */
public abstract class CallerTask implements LoopTask {

    protected final ClientContext core;
    private final Context callerContext;
    private Optional<LoopTask> step = Optional.empty();
    protected boolean isCancelled;

    protected CallerTask(ClientContext core) {
        this.core = core;
        this.callerContext = core.callerContext();
    }

    /** Begins the call. May be called from any thread. */
    public final void begin() {
        core.loop.execute(this);
    }

    /** As {@link #cancel}, but may be called from any thread. */
    public final void cancelFromOutside() {
        core.cancel(this);
    }

    @Override
    public final void cancel() {
        isCancelled = true;
        step.ifPresent(LoopTask::cancel);
    }

    /** Runs the next step of the call, and makes it the step that {@link #cancel} cancels. */
    protected final void start(LoopTask next) {
        step = Optional.of(next);
        next.run();
    }

    /** Passes a lookup's result to {@code then}: at once if cached, or else when it arrives. */
    protected final <T> void await(
            SharedLookup<T> lookup,
            long deadlineNanos,
            Consumer<T> then,
            Consumer<Failure> failed) {
        lookup.known()
                .ifPresentOrElse(then, () -> start(lookup.new Waiter(deadlineNanos, then, failed)));
    }

    protected final void inCallerContext(Runnable work) {
        callerContext.run(work);
    }
}
