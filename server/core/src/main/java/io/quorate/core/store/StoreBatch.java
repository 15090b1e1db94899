package io.quorate.core.store;

import io.quorate.core.Bytes;

import java.util.Optional;

/**
 * Changes that a store makes all at once or not at all. If a row is changed twice, the later change
 * wins. Calls copy the given bytes before they return, except values of {@link
 * ColumnFamily#VALUES}, which must stay unchanged until the batch is written.
 */
public interface StoreBatch {

    default void put(ColumnFamily family, Bytes key, Bytes value) {
        put(family, key, value, Bytes.EMPTY, Bytes.EMPTY);
    }

    /** Sets a row to the concatenation of three parts, so that the caller need not join them. */
    void put(ColumnFamily family, Bytes key, Bytes first, Bytes second, Bytes third);

    /** Sets a row if {@code value} is present, and otherwise removes the row. */
    default void set(ColumnFamily family, Bytes key, Optional<Bytes> value) {
        if (value.isPresent()) put(family, key, value.get());
        else delete(family, key);
    }

    /** Removes a row if it is there. */
    void delete(ColumnFamily family, Bytes key);

    /** Removes a family's rows in the range [from, to), at the cost of removing a single row. */
    void deleteRange(ColumnFamily family, Bytes from, Bytes to);

    void clear();
}
