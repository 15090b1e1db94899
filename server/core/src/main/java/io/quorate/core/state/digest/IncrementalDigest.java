package io.quorate.core.state.digest;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Digest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The digest of the live state, updated incrementally with every change, to detect corruption and
 * divergence. The digest is stored as a row of META (the metadata table), in the same write batch
 * as the rows that it covers. {@link DigestCoverage} says which rows the digest covers.
 */
public final class IncrementalDigest implements StateTable {

    /** The most cached rows: enough for the rows of the replicated clock and busy keyspaces. */
    private static final int CACHED_ROWS_MAX = 256;

    private final RowHash hash = new RowHash();
    private Digest committed;
    private Digest pending;
    private final Store store;

    /** Caches the rows that earlier batches have {@link #set}, to save reading them again. */
    private final Map<Bytes, Optional<Bytes>> cachedRows = new LinkedHashMap<>();

    private final Map<Bytes, Optional<Bytes>> setInBatch = new LinkedHashMap<>();

    /**
     * Creates the digest of a store. If an older release wrote the store, {@link
     * DigestCoverage#computeIfMissing} has to run first.
     */
    public IncrementalDigest(Store store) {
        Optional<Bytes> row = store.meta(DigestCoverage.KEY);
        InvariantViolation.require(
                row.isPresent() || store.meta(RowLayout.APPLIED_KEY).isEmpty(),
                "a state has no digest");
        committed = row.map(Digest::decode).orElse(Digest.NOTHING);
        this.store = store;
        begin();
    }

    /** The digest after the last batch. */
    public Digest digest() {
        return committed;
    }

    @Override
    public void begin() {
        pending = committed;
        setInBatch.clear();
    }

    /** Updates the digest for a key whose live version was created, replaced or removed. */
    public void changed(Bytes row, Optional<VersionRow> before, Optional<VersionRow> after) {
        if (before.isPresent()) pending = pending.minus(of(row, before.get()));
        if (after.isPresent()) pending = pending.plus(of(row, after.get()));
    }

    /** Adds new rows to the digest, given the sum of their hashes. */
    public void added(Digest rows) {
        pending = pending.plus(rows);
    }

    /** Subtracts removed rows from the digest, given the sum of their hashes. */
    public void removed(Digest rows) {
        pending = pending.minus(rows);
    }

    /** What the live version of a key adds to the digest. */
    public Digest of(Bytes row, VersionRow version) {
        if (version.isStub()) return version.hash();
        return hash.of(ColumnFamily.LATEST, row, version.head(), version.tail());
    }

    /** Updates the digest for a new, changed or removed row of the metadata column family. */
    public void replaced(Bytes key, Optional<Bytes> before, Optional<Bytes> after) {
        if (before.isPresent()) pending = pending.minus(of(key, before.get()));
        if (after.isPresent()) pending = pending.plus(of(key, after.get()));
    }

    /** What a row of the metadata column family (META) adds to the digest. */
    public Digest of(Bytes key, Bytes value) {
        return hash.of(ColumnFamily.META, key, value, Bytes.EMPTY);
    }

    /** Writes a row of META, and updates the digest. */
    public void put(StoreBatch batch, Bytes key, Bytes value) {
        set(batch, key, Optional.of(value));
    }

    /** Removes a metadata row, and updates the digest. */
    public void delete(StoreBatch batch, Bytes key) {
        set(batch, key, Optional.empty());
    }

    /**
     * Sets or removes a metadata row. Call it at most once per row and batch, and only for rows
     * that no other code writes.
     */
    public void set(StoreBatch batch, Bytes key, Optional<Bytes> value) {
        Optional<Bytes> cached = cachedRows.get(key);
        replaced(key, cached == null ? store.meta(key) : cached, value);
        setInBatch.put(key, value);
        batch.set(ColumnFamily.META, key, value);
    }

    @Override
    public void write(StoreBatch batch) {
        batch.put(ColumnFamily.META, DigestCoverage.KEY, pending.encode());
    }

    @Override
    public void commit() {
        committed = pending;
        cachedRows.putAll(setInBatch);
        if (cachedRows.size() > CACHED_ROWS_MAX) cachedRows.clear();
    }
}
