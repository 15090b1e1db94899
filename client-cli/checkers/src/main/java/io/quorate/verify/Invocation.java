package io.quorate.verify;

import java.util.List;
import java.util.Optional;

/**
 * A request of a client. Values and list elements should be unique within a history. Then each
 * response shows which write it saw, and the checkers find the most anomalies.
 */
public sealed interface Invocation {

    /** Reads the value of one key. */
    record Get(String key, Level level) implements Invocation {}

    /** Stores a value. */
    record Put(String key, String value) implements Invocation {}

    /** Removes a key. */
    record Delete(String key) implements Invocation {}

    /** Stores a value if a condition holds: compare-and-set. */
    record PutIf(String key, Condition condition, String value) implements Invocation {}

    /**
     * Adds an element at the end of a list. The history records it as one operation, even if the
     * client needs several requests.
     */
    record Append(String key, String element) implements Invocation {}

    /** Reads a whole list. */
    record ReadList(String key, Level level) implements Invocation {}

    /** Adds to a counter. */
    record Add(String key, long delta) implements Invocation {}

    /** Reads a counter. */
    record ReadCounter(String key, Level level) implements Invocation {}

    /** Reads a range's keys and values at one moment. The end is exclusive; empty for no end. */
    record Range(String start, String end, Level level) implements Invocation {}

    /** Does all steps in order, as one operation. A step is never a transaction. */
    record Transaction(List<Invocation> steps) implements Invocation {

        /** Copies the steps, and rejects a nested transaction. */
        public Transaction {
            steps = List.copyOf(steps);
            for (Invocation step : steps) {
                if (step instanceof Transaction) {
                    throw new IllegalArgumentException("a transaction within a transaction");
                }
            }
        }
    }

    /** The steps of a transaction. For any other invocation, a list of only that invocation. */
    default List<Invocation> steps() {
        return List.of(this);
    }

    /** The value that a put or a conditional put asks to store; empty for other invocations. */
    default Optional<String> writtenValue() {
        if (this instanceof Put put) return Optional.of(put.value());
        if (this instanceof PutIf putIf) return Optional.of(putIf.value());
        return Optional.empty();
    }

    /** The operation's single key; empty for a kind of operation that can have several keys. */
    default Optional<String> onlyKey() {
        return switch (this) {
            case Get get -> Optional.of(get.key());
            case Put put -> Optional.of(put.key());
            case Delete delete -> Optional.of(delete.key());
            case PutIf putIf -> Optional.of(putIf.key());
            case Append append -> Optional.of(append.key());
            case ReadList read -> Optional.of(read.key());
            case Add add -> Optional.of(add.key());
            case ReadCounter read -> Optional.of(read.key());
            case Range _, Transaction _ -> Optional.empty();
        };
    }

    /** The consistency level of a read; empty for an operation that may write. */
    default Optional<Level> readLevel() {
        return switch (this) {
            case Get get -> Optional.of(get.level());
            case ReadList read -> Optional.of(read.level());
            case ReadCounter read -> Optional.of(read.level());
            case Range range -> Optional.of(range.level());
            case Put _, Delete _, PutIf _, Append _, Add _, Transaction _ -> Optional.empty();
        };
    }

    /** Whether the operation is a read, and so changes nothing whatever its outcome. */
    default boolean isRead() {
        return readLevel().isPresent();
    }
}
