package io.quorate.core.state.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Selection;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.PurgeRows.PurgePage;
import io.quorate.core.state.mvcc.PurgeRows.PurgeRange;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.store.MeteredStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

class KeyCounterTest {

    private static final int KEYS = 8 * KeyCounter.SEGMENT_KEYS;

    private final MeteredStore store = new MeteredStore();
    private final KeyValueMachine machine = new KeyValueMachine(store);

    private static Bytes key(int number) {
        return Bytes.utf8("%06d".formatted(number));
    }

    private void apply(Command command) {
        var entry = Entry.command(1, machine.applied().index() + 1, CommandCodec.encode(command));
        assertEquals(1, machine.apply(List.of(entry)).orElseThrow().size());
    }

    private void put(int first, int count, int stride) {
        List<Operation> puts =
                IntStream.range(0, count)
                        .<Operation>mapToObj(i ->
                                new Command.Put(
                                        Keyspaces.DEFAULT, key(first + i * stride), Bytes.EMPTY))
                        .toList();
        apply(new Command.Txn(List.of(), puts, List.of()));
    }

    private void delete(int from, int to) {
        apply(
                new Command.Delete(
                        new Keys.Range(Keyspaces.DEFAULT, key(from), key(to)), Previous.LEFT_OUT));
    }

    private void compact() {
        apply(new Command.Compact(machine.revision()));
        try (KeyValueView view = machine.view()) {
            PurgePage all = view.purgePage(ChangeId.first(0), Integer.MAX_VALUE);
            assertTrue(machine.purge(all));
            assertTrue(machine.purge(new PurgeRange(ChangeId.first(0), all.next())));
        }
    }

    private static KeySpan span(int from, int to) {
        return KeySpan.ofRange(Keyspaces.DEFAULT, key(from), key(to));
    }

    private static void assertCounts(KeyValueView view, int from, int to, long at) {
        try (RangeCursor keys =
                view.rangeAt(Keyspaces.DEFAULT, key(from), key(to), at, Selection.ALL)) {
            assertEquals(
                    keys.next(Long.MAX_VALUE, Integer.MAX_VALUE).versions().size(),
                    view.countAt(span(from, to), at, () -> true));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void anyRangeAtAnyRevisionHasAsManyKeysAsAReadFinds(long seed) {
        var random = new Random(seed);
        put(0, KEYS, 4);
        for (int round = 0; round < 60; round++) {
            try (KeyValueView older = machine.view()) {
                int first = random.nextInt(4 * KEYS);
                switch (random.nextInt(8)) {
                    case 0 -> compact();
                    case 1, 2 -> delete(first, first + random.nextInt(KEYS / 2));
                    default -> put(first, 1 + random.nextInt(KEYS / 4), 1 + random.nextInt(3));
                }
                int from = random.nextInt(2 * KEYS);
                int to = from + random.nextInt(4 * KEYS);
                try (KeyValueView view = machine.view()) {
                    long oldest = Math.max(view.compactedRevision(), view.revision() - 4);
                    int[] checksLeft = {random.nextInt(8)};
                    view.countAt(span(from, to), view.revision(), () -> checksLeft[0]-- > 0);
                    assertCounts(view, from, to, random.nextLong(oldest, view.revision() + 1));
                }
                assertCounts(older, from, to, older.revision());
            }
        }
    }

    @Test
    void aLaterCountReadsOnlyTheChangesAndTheEndsOfItsRange() {
        put(0, 4 * KEYS, 1);
        assertEquals(4 * KEYS, count(0, 4 * KEYS));
        delete(KEYS, KEYS + 100);
        store.reads.allow(3 * KeyCounter.SEGMENT_KEYS, Long.MAX_VALUE);
        assertEquals(4 * KEYS - 1_100, count(500, 4 * KEYS - 500));
    }

    private long count(int from, int to) {
        try (KeyValueView view = machine.view()) {
            return view.countAt(span(from, to), view.revision(), () -> true);
        }
    }
}
