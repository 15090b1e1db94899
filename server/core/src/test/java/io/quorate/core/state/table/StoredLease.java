package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.Keys;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A lease, as read from the rows of a store.
 *
 * @param keys what is attached to it, ascending
 */
public record StoredLease(long ttlNanos, long deadline, List<Keys.One> keys) {

    /** All that a store knows. */
    public static Map<Long, StoredLease> in(Store store) {
        Map<Long, StoredLease> all = new TreeMap<>();
        try (StoreView view = store.view();
                StoreCursor rows =
                        view.cursor(ColumnFamily.META, Bytes.utf8("l"), Bytes.utf8("m"))) {
            for (; rows.isValid(); rows.next()) {
                long id = ExpiringTable.id(rows.key());
                LeaseRecord lease = LeaseRecord.decode(rows.value());
                all.put(id, new StoredLease(lease.ttlNanos(), lease.deadline(), keys(view, id)));
            }
        }
        return all;
    }

    private static List<Keys.One> keys(StoreView view, long id) {
        List<Keys.One> keys = new ArrayList<>();
        Bytes from = LeaseRows.attachedBegin(id);
        Bytes to = LeaseRows.attachedEnd(id);
        try (StoreCursor rows = view.cursor(ColumnFamily.META, from, to)) {
            for (; rows.isValid(); rows.next()) {
                Bytes latest = LeaseRows.latest(rows.key());
                keys.add(new Keys.One(RowLayout.keyspace(latest), RowLayout.key(latest)));
            }
        }
        return keys;
    }
}
