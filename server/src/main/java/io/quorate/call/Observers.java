package io.quorate.call;

import io.grpc.stub.StreamObserver;

import java.util.function.Consumer;

/** Builds {@link StreamObserver}s from lambdas. */
public final class Observers {

    private Observers() {}

    /** An observer that ignores responses and completion; failures go to {@code onError}. */
    public static StreamObserver<Void> ofFailure(Consumer<Throwable> onError) {
        return of(_ -> {}, onError);
    }

    /** An observer for a call with a single response. Its {@code onCompleted} does nothing. */
    public static <T> StreamObserver<T> of(Consumer<T> onNext, Consumer<Throwable> onError) {
        return of(onNext, onError, () -> {});
    }

    public static <T> StreamObserver<T> of(
            Consumer<T> onNext, Consumer<Throwable> onError, Runnable onCompleted) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T response) {
                onNext.accept(response);
            }

            @Override
            public void onError(Throwable failure) {
                onError.accept(failure);
            }

            @Override
            public void onCompleted() {
                onCompleted.run();
            }
        };
    }
}
