package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.command.Outcome;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** What recoveries and promotions have given up: one row of group 1 for each, by its epoch. */
public final class LossLog {

    private static final Bytes PREFIX = Bytes.utf8("gx");

    private LossLog() {}

    public static Outcome record(
            long epoch, List<KeyspaceLoss> losses, IncrementalDigest digest, StoreBatch batch) {
        var row = new RowWriter(64);
        digest.put(batch, key(epoch), row.list(losses, loss -> loss.write(row)).done());
        return new Outcome.Nothing();
    }

    /** The losses, by the epoch that each recovery or promotion began. */
    public static SortedMap<Long, List<KeyspaceLoss>> read(Store store) {
        SortedMap<Long, List<KeyspaceLoss>> byEpoch = new TreeMap<>();
        store.forEachMeta(
                key(0),
                key(Long.MAX_VALUE),
                (key, row) -> {
                    var from = new RowReader(row, "the losses of a recovery");
                    Bytes epoch = key.slice(PREFIX.size(), key.size());
                    byEpoch.put(
                            RowReader.decode(epoch, "an epoch", RowReader::fixedLong),
                            from.list(() -> KeyspaceLoss.read(from)));
                });
        return byEpoch;
    }

    private static Bytes key(long epoch) {
        return new RowWriter(PREFIX.size() + Long.BYTES).raw(PREFIX).fixedLong(epoch).done();
    }
}
