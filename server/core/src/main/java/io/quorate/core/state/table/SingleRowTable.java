package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.function.Function;

/**
 * A table that holds a single value, an immutable object, in one row of the store's metadata. The
 * row is created when the value is first replaced. The state's digest covers the row.
 */
public abstract class SingleRowTable<T> implements StateTable {

    private final IncrementalDigest digest;
    private final Bytes key;
    private final Function<T, Bytes> encode;
    private T committed;
    private T pending;
    private boolean isChanged;

    /** {@code initial} is the value as long as the store has no row. */
    SingleRowTable(
            Store store,
            IncrementalDigest digest,
            Bytes key,
            Function<Bytes, T> decode,
            Function<T, Bytes> encode,
            T initial) {
        this.digest = digest;
        this.key = key;
        this.encode = encode;
        this.committed = store.meta(key).map(decode).orElse(initial);
        this.pending = committed;
    }

    /** The value after the last batch that the store has written. */
    public T committed() {
        return committed;
    }

    /** The value after the entries applied so far, including those of the current batch. */
    public T now() {
        return pending;
    }

    /** Replaces the value. Passing the very object that {@link #now} returns changes nothing. */
    @SuppressWarnings("ReferenceEquality")
    void set(T next) {
        isChanged |= next != pending;
        pending = next;
    }

    /** Whether the value was replaced since the last {@link #begin}. */
    boolean isChanged() {
        return isChanged;
    }

    @Override
    public void begin() {
        pending = committed;
        isChanged = false;
    }

    @Override
    public void write(StoreBatch batch) {
        if (isChanged) digest.put(batch, key, encode.apply(pending));
    }

    @Override
    public void commit() {
        committed = pending;
    }
}
