package io.quorate.core.store;

import io.quorate.core.Bytes;

import java.util.Optional;

/** A store in memory that counts the rows and bytes that are read and written. */
public final class MeteredStore implements Store {

    /** Fails as soon as a limit is exceeded, so that even an endless loop ends. */
    public static final class Meter {
        private final String verb;
        private long rowsMax = Long.MAX_VALUE;
        private long bytesMax = Long.MAX_VALUE;
        private long rows;
        private long bytes;

        private Meter(String verb) {
            this.verb = verb;
        }

        /** Counts from zero, up to these limits. */
        public void allow(long mostRows, long mostBytes) {
            rowsMax = mostRows;
            bytesMax = mostBytes;
            rows = 0;
            bytes = 0;
        }

        private void moved(StoreCursor to) {
            count(to.isValid() ? to.key().size() + to.value().size() : 0);
        }

        private void count(int moreBytes) {
            rows++;
            bytes += moreBytes;
            if (rows > rowsMax || bytes > bytesMax) {
                throw new AssertionError(
                        "apply " + verb + " " + rows + " rows of " + bytes + " bytes, or more");
            }
        }
    }

    public final Meter reads = new Meter("reads");
    public final Meter writes = new Meter("writes");
    private final Store store = new MemoryStore();

    private Optional<Bytes> read(Bytes key, Optional<Bytes> value) {
        reads.count(key.size() + value.map(Bytes::size).orElse(0));
        return value;
    }

    @Override
    public Optional<Bytes> get(ColumnFamily family, Bytes key) {
        return read(key, store.get(family, key));
    }

    @Override
    public boolean separates(int valueBytes) {
        return store.separates(valueBytes);
    }

    @Override
    public StoreBatch batch() {
        return new Batch(store.batch(), writes);
    }

    @Override
    public boolean write(StoreBatch batch) {
        return store.write(((Batch) batch).batch());
    }

    @Override
    public StoreView view() {
        StoreView view = store.view();
        return new StoreView() {
            @Override
            public Optional<Bytes> get(ColumnFamily family, Bytes key) {
                return read(key, view.get(family, key));
            }

            @Override
            public StoreCursor cursor(ColumnFamily family, Bytes from, Bytes to) {
                return new Cursor(view.cursor(family, from, to), reads);
            }

            @Override
            public void close() {
                view.close();
            }
        };
    }

    @Override
    public boolean flush() {
        return store.flush();
    }

    @Override
    public Optional<Bytes> durable(ColumnFamily family, Bytes key) {
        return read(key, store.durable(family, key));
    }

    @Override
    public long bytes() {
        return store.bytes();
    }

    @Override
    public void close() {
        store.close();
    }

    /** Each move costs the row that it reaches, because a cursor of RocksDB copies that row. */
    private record Cursor(StoreCursor cursor, Meter meter) implements StoreCursor {
        Cursor {
            meter.moved(cursor);
        }

        @Override
        public boolean isValid() {
            return cursor.isValid();
        }

        @Override
        public Bytes key() {
            return cursor.key();
        }

        @Override
        public Bytes value() {
            return cursor.value();
        }

        @Override
        public void next() {
            cursor.next();
            meter.moved(cursor);
        }

        @Override
        public void seek(Bytes key) {
            cursor.seek(key);
            meter.moved(cursor);
        }

        @Override
        public void close() {
            cursor.close();
        }
    }

    private record Batch(StoreBatch batch, Meter meter) implements StoreBatch {
        @Override
        public void put(ColumnFamily family, Bytes key, Bytes first, Bytes second, Bytes third) {
            meter.count(key.size() + first.size() + second.size() + third.size());
            batch.put(family, key, first, second, third);
        }

        @Override
        public void delete(ColumnFamily family, Bytes key) {
            meter.count(key.size());
            batch.delete(family, key);
        }

        @Override
        public void deleteRange(ColumnFamily family, Bytes from, Bytes to) {
            meter.count(from.size() + to.size());
            batch.deleteRange(family, from, to);
        }

        @Override
        public void clear() {
            batch.clear();
        }
    }
}
