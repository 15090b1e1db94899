package io.quorate.client;

import io.grpc.Context;
import io.quorate.client.internal.call.LoopTask;

/**
 * A task that is made on the caller's thread and runs on the event loop. It keeps the caller's gRPC
 * context, so that interceptors see it in the calls that the task makes.
 */
abstract class CallerTask implements LoopTask {

    final ClientContext core;
    private final Context callerContext;

    CallerTask(ClientContext core) {
        this.core = core;
        this.callerContext = core.callerContext();
    }

    @Override
    public final void begin() {
        core.execute(this);
    }

    @Override
    public final void cancelFromOutside() {
        if (!core.isClosed()) core.execute(this::cancel);
    }

    /** Ends the work early. Runs on the event loop. */
    abstract void cancel();

    final void inCallerContext(Runnable work) {
        callerContext.run(work);
    }
}
