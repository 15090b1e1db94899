package io.quorate.client;

/** The keys that a compare, a transaction's operation, a delete or a watch applies to. */
public sealed interface Keys {

    /** One key, whether it exists or not. */
    record One(Bytes key) implements Keys {}

    /** The keys from {@code start} up to but excluding {@code end}. An empty bound is no bound. */
    record Range(Bytes start, Bytes end) implements Keys {}

    /** One key. */
    static Keys of(Bytes key) {
        return new One(key);
    }

    /** All keys from {@code start}, inclusive, to {@code end}, exclusive. */
    static Keys between(Bytes start, Bytes end) {
        return new Range(start, end);
    }

    /** All keys that begin with a prefix. */
    static Keys prefix(Bytes prefix) {
        return new Range(prefix, prefix.prefixEnd());
    }
}
