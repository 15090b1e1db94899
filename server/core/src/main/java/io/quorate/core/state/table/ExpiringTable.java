package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.store.BigEndian;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A table of records that have an id, an owner and a deadline: leases, or registered clients. Each
 * record is in memory and in a metadata row. The row's key is a one-letter table prefix and the id.
 */
public abstract class ExpiringTable<R extends ExpiringTable.Row> implements StateTable {

    /** An immutable record of the table. */
    interface Row {
        /** The id of the user who owns the record; 0 for none. */
        long user();

        Bytes encode();
    }

    final IncrementalDigest digest;
    final UserCounts counts = new UserCounts();

    /** The records as of the last batch that the store has written. */
    final Map<Long, R> committed = new LinkedHashMap<>();

    /** The records that the current batch has changed; empty for a removed one. */
    private final Map<Long, Optional<R>> changed = new LinkedHashMap<>();

    private final char letter;

    ExpiringTable(char letter, IncrementalDigest digest) {
        this.letter = letter;
        this.digest = digest;
    }

    abstract void moveDeadline(long id, Optional<R> from, Optional<R> to);

    void load(Store store, Function<Bytes, R> decode) {
        store.forEachMeta(
                RowLayout.prefix(letter),
                RowLayout.prefix(letter + 1),
                (key, row) -> committed.put(id(key), decode.apply(row)));
        committed.forEach((id, record) -> moved(id, Optional.empty(), Optional.of(record)));
    }

    Bytes key(long id) {
        byte[] to = new byte[1 + Long.BYTES];
        to[0] = (byte) letter;
        BigEndian.putLong(to, 1, id);
        return Bytes.wrap(to);
    }

    /** The id in a row's key, which consists of the table's one-letter prefix and that id. */
    static long id(Bytes key) {
        return BigEndian.getLong(key, 1);
    }

    /** The current record with this id, including changes from the batch being applied. */
    Optional<R> find(long id) {
        Optional<R> inBatch = changed.get(id);
        return inBatch == null ? stored(id) : inBatch;
    }

    private Optional<R> stored(long id) {
        return Optional.ofNullable(committed.get(id));
    }

    /**
     * Sets or removes a record. Its expiry deadline is updated at once, so that the next log entry
     * sees the new deadline, whether or not both entries are applied in the same batch.
     */
    void change(long id, Optional<R> after) {
        moved(id, find(id), after);
        changed.put(id, after);
    }

    private void moved(long id, Optional<R> before, Optional<R> after) {
        moveDeadline(id, before, after);
        if (before.isPresent() && after.isPresent() && before.get().user() == after.get().user())
            return;
        before.ifPresent(record -> counts.remove(record.user()));
        after.ifPresent(record -> counts.add(record.user()));
    }

    /** How many records a user owns. */
    public int countOf(long user) {
        return counts.of(user);
    }

    public int committedCount() {
        return committed.size();
    }

    @Override
    public void begin() {
        changed.forEach((id, record) -> moved(id, record, stored(id)));
        changed.clear();
    }

    /** Writes one row for each changed record, even if this batch renewed the record many times. */
    @Override
    public void write(StoreBatch batch) {
        for (var change : changed.entrySet()) {
            Bytes key = key(change.getKey());
            Optional<Bytes> after = change.getValue().map(Row::encode);
            batch.set(ColumnFamily.META, key, after);
            digest.replaced(key, stored(change.getKey()).map(Row::encode), after);
        }
    }

    @Override
    public void commit() {
        changed.forEach((id, record) -> {
            if (record.isEmpty()) committed.remove(id);
            else committed.put(id, record.get());
        });
        changed.clear();
    }
}
