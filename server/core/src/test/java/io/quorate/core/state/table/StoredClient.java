package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A registered client, as read from the rows of a store.
 *
 * @param kept the sequences whose outcomes are kept, ascending
 */
public record StoredClient(
        Command.Order order,
        long ttlNanos,
        long deadline,
        long last,
        long lowest,
        List<Long> kept) {

    /** All that a store knows. */
    public static Map<Long, StoredClient> in(Store store) {
        Map<Long, StoredClient> all = new TreeMap<>();
        try (StoreView view = store.view();
                StoreCursor rows =
                        view.cursor(ColumnFamily.META, Bytes.utf8("c"), Bytes.utf8("d"))) {
            for (; rows.isValid(); rows.next()) {
                long id = ExpiringTable.id(rows.key());
                RegisteredClient client = RegisteredClient.decode(rows.value());
                all.put(
                        id,
                        new StoredClient(
                                client.order(),
                                client.ttlNanos(),
                                client.deadline(),
                                client.last(),
                                client.lowest(),
                                kept(store, id, client)));
            }
        }
        return all;
    }

    private static List<Long> kept(Store store, long id, RegisteredClient client) {
        List<Long> kept = new ArrayList<>();
        for (long sequence = client.lowest(); sequence <= client.last(); sequence++) {
            if (store.get(ColumnFamily.META, CachedOutcome.key(id, sequence)).isPresent()) {
                kept.add(sequence);
            }
        }
        return kept;
    }
}
