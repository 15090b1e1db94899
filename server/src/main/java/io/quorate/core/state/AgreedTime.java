package io.quorate.core.state;

import io.quorate.core.store.Family;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

/** The replicated clock (the log time), in nanoseconds. It has a row in META once a leader has advanced it. */
final class AgreedTime implements StateTable {

    private final LiveDigest digest;
    private long committed;
    private long pending;

    AgreedTime(Store store, LiveDigest digest) {
        this.digest = digest;
        committed = store.get(Family.META, Rows.TIME_KEY).map(Rows::time).orElse(0L);
        begin();
    }

    /** The time after the last batch. */
    long committed() {
        return committed;
    }

    /** The time after the earlier entries of this batch. */
    long now() {
        return pending;
    }

    /** An earlier time changes nothing. */
    void advanceTo(long nanos) {
        pending = Math.max(pending, nanos);
    }

    @Override
    public void begin() {
        pending = committed;
    }

    @Override
    public void write(StoreBatch batch) {
        if (pending != committed) digest.put(batch, Rows.TIME_KEY, Rows.time(pending));
    }

    @Override
    public void commit() {
        committed = pending;
    }
}
