package io.quorate.replica.storage;

import io.quorate.core.Bytes;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.core.store.StoreView;

import java.util.Optional;

/**
 * Stands in for a store that is too damaged to open. It has no rows, so that a replica can be built
 * on it, and its {@link #damage} keeps that replica from serving.
 */
final class UnopenedStore implements Store, StoreView, StoreCursor, StoreBatch {

    private final String damage;

    UnopenedStore(String damage) {
        this.damage = damage;
    }

    @Override
    public Optional<String> damage() {
        return Optional.of(damage);
    }

    @Override
    public Optional<Bytes> get(ColumnFamily family, Bytes key) {
        return Optional.empty();
    }

    @Override
    public Optional<Bytes> durable(ColumnFamily family, Bytes key) {
        return Optional.empty();
    }

    @Override
    public boolean separates(int valueBytes) {
        return false;
    }

    @Override
    public StoreBatch batch() {
        return this;
    }

    @Override
    public boolean write(StoreBatch batch) {
        return false;
    }

    @Override
    public boolean flush() {
        return false;
    }

    @Override
    public long bytes() {
        return 0;
    }

    @Override
    public StoreView view() {
        return this;
    }

    @Override
    public StoreCursor cursor(ColumnFamily family, Bytes from, Bytes to) {
        return this;
    }

    @Override
    public boolean isValid() {
        return false;
    }

    @Override
    public Bytes key() {
        throw new StoreDamagedException(damage);
    }

    @Override
    public Bytes value() {
        throw new StoreDamagedException(damage);
    }

    @Override
    public void next() {}

    @Override
    public void seek(Bytes key) {}

    @Override
    public void put(ColumnFamily family, Bytes key, Bytes first, Bytes second, Bytes third) {}

    @Override
    public void delete(ColumnFamily family, Bytes key) {}

    @Override
    public void deleteRange(ColumnFamily family, Bytes from, Bytes to) {}

    @Override
    public void clear() {}

    @Override
    public void close() {}
}
