package io.quorate.client;

import io.quorate.client.internal.call.ClientContext;
import io.quorate.client.internal.call.LoopTask;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A call that has not started. Each method starts it, and delivers the result in its own form. */
record PreparedCall<T>(ClientContext core, Function<Completion<T>, LoopTask> maker) {

    /** Blocks until the call has ended. Throws instead if called on the event loop. */
    T await() {
        core.loop.checkNotOnLoop();
        return CallFutures.result(start());
    }

    /** Returns a future for users, whose stages run on the callback executor. */
    CompletableFuture<T> userFuture() {
        return UserFuture.of(core, start());
    }

    /** Returns a future for internal use, which completes on the event loop. */
    CompletableFuture<T> start() {
        return CallFutures.start(core, maker);
    }
}
