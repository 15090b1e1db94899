package io.quorate.replica.api;

import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeySpan;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The callback for a read. The replica calls exactly one of the two methods, once, on its loop. */
public interface ReadCallback {

    /** Reads the state, which is now fresh enough for this read. Must return quickly. */
    void serve(KeyValueMachine state, ReplicaPosition position);

    /** The replica could not serve the read at the required consistency. */
    void failed(Failure failure);

    /**
     * The keys of a linearizable read. The read waits while a cross-group transaction has locked
     * any of these keys.
     */
    default Optional<KeySpan> keys() {
        return Optional.empty();
    }

    /** Builds a callback from two functions, for a read that never waits for transaction locks. */
    static ReadCallback of(
            BiConsumer<KeyValueMachine, ReplicaPosition> onServe, Consumer<Failure> onFailure) {
        return of(Optional.empty(), onServe, onFailure);
    }

    /** Builds a callback from two functions, for a read of these {@link #keys}. */
    static ReadCallback of(
            Optional<KeySpan> keys,
            BiConsumer<KeyValueMachine, ReplicaPosition> onServe,
            Consumer<Failure> onFailure) {
        return new ReadCallback() {
            @Override
            public void serve(KeyValueMachine state, ReplicaPosition position) {
                onServe.accept(state, position);
            }

            @Override
            public void failed(Failure failure) {
                onFailure.accept(failure);
            }

            @Override
            public Optional<KeySpan> keys() {
                return keys;
            }
        };
    }
}
