package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;

import java.util.Optional;

/** What a write does to its key. A time to live of 0 means no expiry. */
public sealed interface Mutation {

    record Put(Bytes value, long ttlMillis) implements Mutation {}

    record Delete() implements Mutation {}

    record Increment(long amount) implements Mutation {}

    record Add(Bytes element, long ttlMillis) implements Mutation {}

    record Remove(Bytes element) implements Mutation {}

    /** Deletes the values whose time to live has passed. Only replicas issue it, never clients. */
    record Expire() implements Mutation {}

    /** A put that never expires, or a delete if there is no value. */
    static Mutation of(Optional<Bytes> value) {
        return value.<Mutation>map(its -> new Put(its, 0)).orElseGet(Delete::new);
    }

    default long ttlMillis() {
        return 0;
    }

    /** Whether this mutation only removes values. */
    default boolean isDelete() {
        return this instanceof Delete || this instanceof Remove || this instanceof Expire;
    }

    /** Whether members before cluster version 7 support this mutation. */
    default boolean isPlain() {
        return this instanceof Delete || (this instanceof Put && ttlMillis() == 0);
    }

    /** The value or set element that this mutation carries, if any. */
    default Optional<Bytes> operand() {
        return switch (this) {
            case Put put -> Optional.of(put.value);
            case Add add -> Optional.of(add.element);
            case Remove remove -> Optional.of(remove.element);
            case Delete _, Increment _, Expire _ -> Optional.empty();
        };
    }
}
