package io.quorate.api.console;

import io.grpc.stub.StreamObserver;
import io.quorate.call.CallFailedException;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Waits for the response of a unary call, and decodes it. */
final class UnaryResponseObserver<R, T> implements StreamObserver<R> {

    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final Function<R, T> decoder;

    UnaryResponseObserver(Function<R, T> decoder) {
        this.decoder = decoder;
    }

    CompletionStage<T> stage() {
        return result;
    }

    @Override
    public void onNext(R response) {
        result.complete(decoder.apply(response));
    }

    @Override
    public void onError(Throwable cause) {
        result.completeExceptionally(new CallFailedException(cause));
    }

    @Override
    public void onCompleted() {}
}
