package io.quorate.core.state.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Operation;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** What a watch costs that reads the changes of large transactions. */
class FeedCostTest {

    private static final int PUTS = Limits.TXN_LIST_MAX;

    private final MemoryStore store = new MemoryStore();
    private final KeyValueMachine machine = new KeyValueMachine(store);
    private int steps;

    @Test
    void growsWithTheNumberOfChanges() {
        List<Operation> puts =
                IntStream.range(0, PUTS)
                        .<Operation>mapToObj(
                                i -> new Command.Put(1, Bytes.utf8("k" + i), Bytes.EMPTY))
                        .toList();
        var txn = new Command.Txn(List.of(), puts, List.of());
        for (int i = 1; i <= 2; i++) {
            machine.apply(List.of(Entry.command(1, i, CommandCodec.encode(txn))));
        }
        var all = WatchSelector.allOf(KeySpan.ofRange(1, Bytes.EMPTY, Bytes.EMPTY));
        try (var view =
                new KeyValueView(
                        counted(store.view()),
                        machine.applied(),
                        2,
                        0,
                        machine.digest(),
                        new RangeCounts())) {
            FeedPage page = Feeds.page(view, all, ChangeId.first(1), 1 << 20, 1 << 20);
            assertEquals(2 * PUTS, page.events().size());
        }
        assertEquals(2 * PUTS, steps);
    }

    private StoreView counted(StoreView view) {
        return new StoreView() {
            @Override
            public Optional<Bytes> get(ColumnFamily family, Bytes key) {
                return view.get(family, key);
            }

            @Override
            public StoreCursor cursor(ColumnFamily family, Bytes from, Bytes to) {
                return counted(view.cursor(family, from, to));
            }

            @Override
            public void close() {
                view.close();
            }
        };
    }

    private StoreCursor counted(StoreCursor rows) {
        return new StoreCursor() {
            @Override
            public boolean isValid() {
                return rows.isValid();
            }

            @Override
            public Bytes key() {
                return rows.key();
            }

            @Override
            public Bytes value() {
                return rows.value();
            }

            @Override
            public void next() {
                steps++;
                rows.next();
            }

            @Override
            public void seek(Bytes key) {
                rows.seek(key);
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }
}
