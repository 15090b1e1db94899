package io.quorate.api.console;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.quorate.api.LocalCall;
import io.quorate.call.CallFailedException;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Collects the responses of one call, and then completes a future with the decoded result. The
 * future completes on the console's event loop.
 */
final class ResponseCollector<A, T> implements LocalCall.Caller<A>, StreamObserver<A> {

    private final EventLoopGroup loop;
    private final Function<List<A>, T> decode;
    private final List<A> responses = new ArrayList<>();
    private final CompletableFuture<T> result = new CompletableFuture<>();

    ResponseCollector(EventLoopGroup loop, Function<List<A>, T> decode) {
        this.loop = loop;
        this.decode = decode;
    }

    CompletionStage<T> stage() {
        return result;
    }

    /**
     * Fails the future after {@code nanos}, the call's timeout. The timer runs on the console's
     * event loop, so it fires even if the node's event loop hangs.
     */
    void failAfter(long nanos) {
        Runnable expire = () -> onError(Status.DEADLINE_EXCEEDED.asRuntimeException());
        var timer = loop.schedule(expire, nanos, TimeUnit.NANOSECONDS);
        var _ = result.whenComplete((_, _) -> timer.cancel(false));
    }

    @Override
    public void received(A response) {
        responses.add(response);
    }

    @Override
    public void ended(Optional<StatusRuntimeException> failure) {
        try {
            loop.execute(() -> failure.ifPresentOrElse(this::onError, this::onCompleted));
        } catch (RejectedExecutionException stopped) {
            if (!loop.isShuttingDown()) throw stopped;
        }
    }

    @Override
    public void onNext(A response) {
        received(response);
    }

    @Override
    public void onError(Throwable cause) {
        result.completeExceptionally(new CallFailedException(cause));
    }

    @Override
    public void onCompleted() {
        result.complete(decode.apply(responses));
    }
}
