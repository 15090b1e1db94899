package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Query;
import io.quorate.core.engine.Entry;
import io.quorate.core.store.MeteredStore;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** A transaction that scans a range many times reads only once what its budget does not count. */
class RepeatedScansTest {

    private static final int MIB = 1 << 20;
    private static final int KEYS = 2_000;
    private static final Keys ALL = new Keys.Range(Keyspaces.DEFAULT, Bytes.EMPTY, Bytes.EMPTY);
    private static final Command.Delete DELETE = new Command.Delete(ALL, Previous.LEFT_OUT);
    private static final Command.Txn COUNTS =
            CostlyCommands.often(new Query(ALL, 1, Query.Content.COUNT));

    private final MeteredStore store = new MeteredStore();
    private final KeyValueMachine machine = new KeyValueMachine(store, 0);

    @Test
    void ofStoredKeysThatItHasDeleted() {
        apply(puts());
        store.reads.allow(3 * KEYS, MIB);
        assertInstanceOf(Outcome.Txn.class, apply(List.of(txn(DELETE, COUNTS))));
    }

    @Test
    void ofStoredKeysThatItsBatchHasDeleted() {
        apply(puts());
        store.reads.allow(3 * KEYS, MIB);
        assertInstanceOf(Outcome.Txn.class, apply(List.of(DELETE, COUNTS)));
    }

    @Test
    void ofKeysOfItsBatchThatItHasDeleted() {
        List<Command> batch = new ArrayList<>(puts());
        batch.add(txn(DELETE, COUNTS));
        assertInstanceOf(Outcome.Txn.class, apply(batch));
        assertTrue(machine.lastBatchCost() < 2 * MIB, machine.lastBatchCost() + " bytes");
    }

    @Test
    void ofALargeValueBehindTheKeyAtWhichItStops() {
        apply(List.of(put("c", MIB)));
        store.reads.allow(KEYS, 2 * MIB);
        assertInstanceOf(Outcome.Txn.class, apply(List.of(txn(put("a", 0), put("b", 0), COUNTS))));
    }

    @Test
    void andTheNextEntrySeesTheKeysIfItIsRefused() {
        apply(puts());
        var refused = txn(DELETE, COUNTS, new Command.Delete(Integer.MAX_VALUE, Bytes.utf8("k")));
        assertEquals(new Outcome.Deleted(KEYS + 1, KEYS), apply(List.of(refused, DELETE)));
    }

    /** Some values are so large that a scan notes a single row of them. */
    @Test
    void andEachScanShowsTheKeysOfItsMoment() {
        var random = new SplittableRandom(1);
        var live = new TreeSet<Bytes>();
        for (int batch = 0; batch < 300; batch++) {
            List<List<Bytes>> expected = new ArrayList<>();
            Command earlier = anyTxn(random, live, new ArrayList<>());
            var done = (Outcome.Txn) apply(List.of(earlier, anyTxn(random, live, expected)));
            List<List<Bytes>> shown = new ArrayList<>();
            for (Outcome result : done.results()) {
                if (result instanceof Outcome.Read read) {
                    shown.add(read.found().stream().map(KeyVersion::key).toList());
                }
            }
            assertEquals(expected, shown, "batch " + batch);
        }
    }

    /** Draws a transaction, carries it out on a set of keys, and notes what its reads must find. */
    private static Command anyTxn(
            SplittableRandom random, SortedSet<Bytes> live, List<List<Bytes>> found) {
        List<Operation> steps = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            int kind = random.nextInt(10);
            int first = random.nextInt(10, 50);
            Bytes from = Bytes.utf8("k" + first);
            Bytes to = Bytes.utf8("k" + (first + random.nextInt(kind == 0 ? 8 : 40)));
            var range = new Keys.Range(Keyspaces.DEFAULT, from, to);
            if (kind == 0) {
                steps.add(new Command.Delete(range, Previous.LEFT_OUT));
                live.subSet(from, to).clear();
            } else if (kind < 5) {
                steps.add(put("k" + first, random.nextInt(4_000)));
                live.add(from);
            } else {
                int limit = random.nextInt(1, 12);
                steps.add(new Query(range, limit, Query.Content.KEYS));
                found.add(live.subSet(from, to).stream().limit(limit).toList());
            }
        }
        return new Command.Txn(List.of(), steps, List.of());
    }

    private static List<Command> puts() {
        return IntStream.range(0, KEYS).<Command>mapToObj(i -> put("k" + i, 0)).toList();
    }

    private static Command.Put put(String key, int bytes) {
        return new Command.Put(Keyspaces.DEFAULT, Bytes.utf8(key), Bytes.wrap(new byte[bytes]));
    }

    private static Command.Txn txn(Operation... operations) {
        return new Command.Txn(List.of(), List.of(operations), List.of());
    }

    /** Applies one batch, and returns the outcome of its last command. */
    private Outcome apply(List<Command> commands) {
        List<Entry> entries = new ArrayList<>();
        long index = machine.applied().index();
        for (Command each : commands)
            entries.add(Entry.command(1, ++index, CommandCodec.encode(each)));
        return machine.apply(entries).orElseThrow().get(commands.size() - 1);
    }
}
