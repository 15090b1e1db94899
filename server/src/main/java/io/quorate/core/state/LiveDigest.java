package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Digest;
import io.quorate.core.store.Family;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.Optional;

/**
 * The digest of the live state, updated with every change. It is a row of META, written in the same
 * batch as the rows that it counts. {@link Digested} says which rows these are.
 */
final class LiveDigest implements StateTable {

    private final RowHash hash = new RowHash();
    private Digest committed;
    private Digest pending;
    private final Store store;

    /**
     * Creates the digest of a store. If an older release wrote the store, {@link Digested#prepare}
     * has to run first.
     */
    LiveDigest(Store store) {
        Optional<Bytes> row = store.get(Family.META, Digested.KEY);
        InvariantViolation.require(
                row.isPresent() || store.get(Family.META, Rows.APPLIED_KEY).isEmpty(),
                "a state has no digest");
        committed = row.map(Digest::decode).orElse(Digest.NOTHING);
        this.store = store;
        begin();
    }

    /** The digest after the last batch. */
    Digest digest() {
        return committed;
    }

    /** Begins a batch, and drops all changes of the last batch that were not {@link #commit}ted. */
    @Override
    public void begin() {
        pending = committed;
    }

    /** Counts a new or removed live version of a key. */
    void changed(Bytes row, Optional<VersionRow> before, Optional<VersionRow> after) {
        if (before.isPresent()) pending = pending.minus(of(row, before.get()));
        if (after.isPresent()) pending = pending.plus(of(row, after.get()));
    }

    private Digest of(Bytes row, VersionRow version) {
        return hash.of(Family.LATEST, row, version.head(), version.tail());
    }

    /** Counts a new, changed or removed row of META. */
    void replaced(Bytes key, Optional<Bytes> before, Optional<Bytes> after) {
        if (before.isPresent()) pending = pending.minus(of(key, before.get()));
        if (after.isPresent()) pending = pending.plus(of(key, after.get()));
    }

    private Digest of(Bytes key, Bytes value) {
        return hash.of(Family.META, key, value, Bytes.EMPTY);
    }

    /** Writes and counts one of the few rows of META that seldom change. */
    void put(StoreBatch batch, Bytes key, Bytes value) {
        replaced(key, store.get(Family.META, key), Optional.of(value));
        batch.put(Family.META, key, value);
    }

    /** Removes such a row. */
    void delete(StoreBatch batch, Bytes key) {
        replaced(key, store.get(Family.META, key), Optional.empty());
        batch.delete(Family.META, key);
    }

    @Override
    public void write(StoreBatch batch) {
        batch.put(Family.META, Digested.KEY, pending.encode());
    }

    /** Called when the store has written the batch. */
    @Override
    public void commit() {
        committed = pending;
    }
}
