package io.quorate.core.store;

import io.quorate.core.Bytes;

import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The interface to the database below the state machine: column families of rows in unsigned byte
 * order.
 *
 * <p>A batch is atomic. It is in memory at once, and on the disk after a flush. After a crash the
 * store holds the state after some batch, the same one for all families, and at least as new as the
 * last flush that returned. The journal has the rest.
 *
 * <p>One thread uses batches and gets. Other threads may use views, {@link #flush} and {@link
 * #close} at the same time. After {@link #close} every call throws an {@link
 * IllegalStateException}.
 */
public interface Store extends RowSource, AutoCloseable {

    /** Deletes are refused if {@link #freeBytes} is below this, as compaction needs the space. */
    long DELETES_FREE_BYTES_MIN = 32 << 20;

    /**
     * Whether a value of this size is to be stored apart from its key, in {@link
     * ColumnFamily#VALUES}. If the store lacks that family, this begins to create it in the
     * background. The releases before cluster version 9 cannot open a store that has the family.
     */
    boolean separates(int valueBytes);

    /** The current value of a row of {@link ColumnFamily#META}. */
    default Optional<Bytes> meta(Bytes key) {
        return get(ColumnFamily.META, key);
    }

    /** Passes the key and value of each metadata row in a half-open key range to an action. */
    default void forEachMeta(Bytes from, Bytes to, BiConsumer<Bytes, Bytes> action) {
        try (StoreView view = view();
                StoreCursor rows = view.cursor(ColumnFamily.META, from, to)) {
            for (; rows.isValid(); rows.next()) action.accept(rows.key(), rows.value());
        }
    }

    /** An empty batch for this store. It can be filled, written and cleared again and again. */
    StoreBatch batch();

    /**
     * Writes a whole batch without waiting. Returns false, with nothing changed, if it would have
     * to wait for flushes, compactions or disk space; the caller may retry the batch later.
     */
    boolean write(StoreBatch batch);

    /** Whether {@link #write} would refuse every batch now, so building one is wasted work. */
    default boolean isThrottled() {
        return false;
    }

    /**
     * About how much of the disk is free once all stores on it are flushed; the highest possible
     * value if the disk has no limit. May ask the file system.
     */
    default long freeBytes() {
        return Long.MAX_VALUE;
    }

    /** Tries to {@link #write} a batch once, and clears the batch either way. */
    default boolean writeAndClear(StoreBatch batch) {
        boolean isWritten = write(batch);
        batch.clear();
        return isWritten;
    }

    /** A view of the current rows, which later writes do not change. */
    StoreView view();

    /**
     * Makes all writes so far durable, in all families at once, and waits for the disk. Returns
     * false if the disk has no space; what was durable stays durable, and a later flush may
     * succeed.
     */
    boolean flush();

    /** The value that the row would have after a crash now. May read the disk. */
    Optional<Bytes> durable(ColumnFamily family, Bytes key);

    /**
     * What is wrong with this store's files, once a read or background work has found out. A
     * damaged store refuses writes and flushes, and a read of a damaged part throws {@link
     * StoreDamagedException}. Any thread may ask.
     */
    default Optional<String> damage() {
        return Optional.empty();
    }

    /** Records {@link #damage} that was found in a copy of this store's files. Thread-safe. */
    default void markDamaged(String damage) {}

    /** About how many bytes the rows take on the disk. */
    long bytes();

    /** Frees everything, without a flush. Open views then throw {@link IllegalStateException}. */
    @Override
    void close();
}
