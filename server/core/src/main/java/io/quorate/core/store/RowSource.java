package io.quorate.core.store;

import io.quorate.core.Bytes;

import java.util.Optional;

/** Reads single rows by key: the current ones of a {@link Store}, or a {@link StoreView}'s. */
public interface RowSource {

    Optional<Bytes> get(ColumnFamily family, Bytes key);
}
