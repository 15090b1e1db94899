package io.quorate.core.state.table;

import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

/**
 * The replicated clock (the log time), in nanoseconds. It has a row in META once a leader has
 * advanced it.
 */
public final class LogTimeTable implements StateTable {

    private final IncrementalDigest digest;
    private long committed;
    private long pending;

    public LogTimeTable(Store store, IncrementalDigest digest) {
        this.digest = digest;
        committed =
                store.get(ColumnFamily.META, RowLayout.TIME_KEY).map(RowLayout::time).orElse(0L);
        begin();
    }

    /** The time after the last batch. */
    public long committed() {
        return committed;
    }

    /** The time after the earlier entries of this batch. */
    public long now() {
        return pending;
    }

    /** Advances the log time. An earlier time is ignored. */
    public void advanceTo(long nanos) {
        pending = Math.max(pending, nanos);
    }

    @Override
    public void begin() {
        pending = committed;
    }

    @Override
    public void write(StoreBatch batch) {
        if (pending != committed) digest.put(batch, RowLayout.TIME_KEY, RowLayout.time(pending));
    }

    @Override
    public void commit() {
        committed = pending;
    }
}
