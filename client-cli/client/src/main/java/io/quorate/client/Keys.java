package io.quorate.client;

/** The keys that a compare, a transaction's operation, a delete or a watch applies to. */
public sealed interface Keys {

    /** One key, whether it exists or not. */
    record One(Bytes key) implements Keys {}

    /**
     * The keys of a half-open range.
     *
     * @param start the first key; empty: no lower bound
     * @param end the first key after the range; empty: no upper bound
     */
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
