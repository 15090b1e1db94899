package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowSource;
import io.quorate.core.store.Store;

/** The log time in nanoseconds: a replicated clock that leaders advance by log entries. */
public final class LogTimeTable extends SingleRowTable<Long> {

    private static final Bytes KEY = Bytes.utf8("t");

    public LogTimeTable(Store store, IncrementalDigest digest) {
        super(store, digest, KEY, LogTimeTable::decode, RowLayout::eightBytes, 0L);
    }

    /** The log time that a store holds. */
    static long of(RowSource store) {
        return store.get(ColumnFamily.META, KEY).map(LogTimeTable::decode).orElse(0L);
    }

    /** Advances the log time. An earlier time is ignored. */
    public void advanceTo(long nanos) {
        if (nanos > now()) set(nanos);
    }

    private static long decode(Bytes row) {
        return RowReader.decode(row, "the time row", RowReader::fixedLong);
    }
}
