package io.quorate.replica.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Reads a quorum keyspace's whole store once, step by step, so that the store checks its checksums
 * and records any {@linkplain Store#damage damage}. Each step has a view of its own, so the scan
 * keeps no disk space. Any thread may use the scan, but only one at a time.
 */
public final class RingStoreScan {

    /** A key after all those of {@link RingStoreLayout}. */
    private static final Bytes AFTER_ALL = RingStoreLayout.hint(0xff, -1).successor();

    private final Store store;
    private final Queue<ColumnFamily> families =
            new ArrayDeque<>(
                    List.of(
                            ColumnFamily.LATEST,
                            ColumnFamily.META,
                            ColumnFamily.CHANGES,
                            ColumnFamily.HISTORY));
    private Bytes next = Bytes.EMPTY;
    private long bytes;

    public RingStoreScan(Store store) {
        this.store = store;
    }

    public boolean isDone() {
        return families.isEmpty();
    }

    /** The bytes of the keys and values that the scan has read. */
    public long bytes() {
        return bytes;
    }

    /** Reads whole rows until it has {@code bytesMax}. A damaged or closed store ends the scan. */
    public void readMore(long bytesMax) {
        long until = bytes + bytesMax;
        try (StoreView view = store.view()) {
            while (!isDone() && readsToEnd(view, until)) {
                families.remove();
                next = Bytes.EMPTY;
            }
        } catch (IllegalStateException damagedOrClosed) {
            families.clear();
        }
    }

    private boolean readsToEnd(StoreView view, long until) {
        try (StoreCursor rows = view.cursor(families.element(), next, AFTER_ALL)) {
            for (; rows.isValid(); rows.next()) {
                next = rows.key();
                if (bytes >= until) return false;
                bytes += next.size() + rows.value().size();
            }
            return true;
        }
    }
}
