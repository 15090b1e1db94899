package io.quorate.core.state.txn;

import io.quorate.core.Bytes;
import io.quorate.core.command.Digest;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.BatchCost;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Stages changes to metadata rows and to their in-memory copies. A change is visible in memory at
 * once, so that the next log entry of the batch sees it. It is undone if the store refuses the
 * batch.
 */
final class StagedRows implements StateTable {

    private final Store store;
    private final IncrementalDigest digest;
    private final BatchCost cost;

    /**
     * The hash of each row. Deleting a row updates the state's digest with this hash, so a large
     * row need not be read.
     */
    private final Map<Bytes, Digest> digests = new LinkedHashMap<>();

    private final Map<Bytes, Optional<Bytes>> changed = new LinkedHashMap<>();
    private final List<Runnable> undo = new ArrayList<>();
    private long version;

    StagedRows(Store store, IncrementalDigest digest, BatchCost cost) {
        this.store = store;
        this.digest = digest;
        this.cost = cost;
    }

    /** Reads the stored rows whose keys begin with {@code letter}. Call before the first batch. */
    void load(char letter, BiConsumer<Bytes, Bytes> each) {
        store.forEachMeta(
                RowLayout.prefix(letter),
                RowLayout.prefix(letter + 1),
                (storedKey, storedValue) -> {
                    Bytes key = Bytes.wrap(storedKey.toArray());
                    Bytes value = Bytes.wrap(storedValue.toArray());
                    digests.put(key, digest.of(key, value));
                    each.accept(key, value);
                });
        undo.clear();
    }

    /** A row as the store has it, without the changes of the current batch. */
    Optional<Bytes> stored(Bytes key) {
        return store.meta(key);
    }

    void put(Bytes key, Bytes value) {
        delete(key);
        Digest its = digest.of(key, value);
        digest.added(its);
        put(digests, key, its);
        changed.put(key, Optional.of(value));
        cost.countRow(value.size());
    }

    void delete(Bytes key) {
        Digest its = digests.get(key);
        if (its == null) return;
        digest.removed(its);
        remove(digests, key);
        changed.put(key, Optional.empty());
        cost.countRow(0);
    }

    /** Puts a key into a map. The change is undone if the store later refuses the batch. */
    <K, V> void put(Map<K, V> map, K key, V value) {
        restoreOnUndo(map, key, map.put(key, value));
    }

    /** Removes a key from a map. The removal is undone if the store refuses the write batch. */
    <K, V> void remove(Map<K, V> map, K key) {
        restoreOnUndo(map, key, map.remove(key));
    }

    private <K, V> void restoreOnUndo(Map<K, V> map, K key, V before) {
        onUndo(before == null ? () -> map.remove(key) : () -> map.put(key, before));
    }

    void onUndo(Runnable action) {
        undo.add(action);
    }

    boolean isEmpty() {
        return digests.isEmpty();
    }

    /** A version counter: how many write batches have changed any of this object's rows. */
    long version() {
        return version;
    }

    @Override
    public void begin() {
        while (!undo.isEmpty()) undo.removeLast().run();
        changed.clear();
    }

    @Override
    public void write(StoreBatch batch) {
        changed.forEach((key, value) -> batch.set(ColumnFamily.META, key, value));
    }

    @Override
    public void commit() {
        if (!changed.isEmpty()) version++;
        undo.clear();
        changed.clear();
    }
}
