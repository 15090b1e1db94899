package io.quorate.api.etcd;

import io.grpc.Context;
import io.grpc.ServerCall;
import io.quorate.transport.Responses;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;

/** Stands in for the listener of a call whose handler starts later. Runs on the event loop. */
final class DeferredListener<Q> extends ServerCall.Listener<Q> {

    /**
     * Listener events queued until the handler starts. There are only a few, because no request is
     * read before then.
     */
    private final Queue<Consumer<ServerCall.Listener<Q>>> missed = new ArrayDeque<>();

    private Optional<ServerCall.Listener<Q>> handler = Optional.empty();
    private boolean isOver;

    private DeferredListener() {}

    /**
     * Starts the call's handler once {@code step} completes, passing it the step's result. If the
     * step fails, fails the call with the same error.
     */
    static <Q, T> ServerCall.Listener<Q> after(
            CompletableFuture<T> step,
            ServerCall<Q, ?> call,
            Function<T, ServerCall.Listener<Q>> start) {
        if (step.state() == Future.State.SUCCESS) return start.apply(step.resultNow());
        var deferred = new DeferredListener<Q>();
        Context context = Context.current();
        var _ =
                step.whenComplete((result, why) -> {
                    if (deferred.isOver) return;
                    if (why != null) Responses.refuse(call, EtcdErrors.status(why));
                    else context.run(() -> deferred.begin(start.apply(result)));
                });
        return deferred;
    }

    private void begin(ServerCall.Listener<Q> started) {
        while (!missed.isEmpty()) missed.remove().accept(started);
        handler = Optional.of(started);
    }

    private void pass(Consumer<ServerCall.Listener<Q>> event) {
        handler.ifPresentOrElse(event, () -> missed.add(event));
    }

    @Override
    public void onMessage(Q request) {
        pass(listener -> listener.onMessage(request));
    }

    @Override
    public void onHalfClose() {
        pass(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onReady() {
        pass(ServerCall.Listener::onReady);
    }

    @Override
    public void onCancel() {
        isOver = true;
        pass(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
        isOver = true;
        pass(ServerCall.Listener::onComplete);
    }
}
