package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Usage;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.store.Store;

/**
 * The size of the history of a group's only keyspace. Changes count while the keyspace has a limit
 * on its history, so other groups have no such row. The count follows from the log alone, and not
 * from the rows that a node has purged.
 */
public final class HistoryUsageTable extends SingleRowTable<HistoryUsage> {

    /**
     * What a change counts beside its key and old value. Changing it would make replicas diverge.
     */
    public static final int CHANGE_BYTES = 32;

    private static final Bytes KEY = Bytes.utf8("gh");

    HistoryUsageTable(Store store, IncrementalDigest digest) {
        super(store, digest, KEY, HistoryUsage::decode, HistoryUsage::encode, HistoryUsage.NONE);
    }

    /** The bytes that count, after the entries applied so far. */
    public long bytes() {
        return now().bytes();
    }

    /**
     * Counts changes. {@code ended} has their number, and the bytes of their keys and old values.
     */
    void add(KeyspaceLimits limits, long revision, Usage ended) {
        if (limits.historyBytesMax() == 0) return;
        set(now().plus(revision, ended.bytes() + ended.keys() * CHANGE_BYTES));
    }

    boolean hasReached(KeyspaceLimits limits) {
        return limits.historyBytesMax() > 0 && bytes() >= limits.historyBytesMax();
    }

    /** Subtracts what a compaction has removed, unless it was refused. Returns its outcome. */
    public Outcome after(Outcome compaction) {
        if (bytes() > 0 && compaction instanceof Outcome.Compacted(long floor, _))
            set(now().compacted(floor));
        return compaction;
    }
}
