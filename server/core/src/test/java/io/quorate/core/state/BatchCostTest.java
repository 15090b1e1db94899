package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Query;
import io.quorate.core.engine.Entry;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Entries of a few bytes may delete, read and return megabytes, so a batch takes a limited number
 * of them.
 */
class BatchCostTest {

    private static final int KEYS = 24;
    private static final Bytes VALUE = Bytes.wrap(new byte[Limits.VALUE_BYTES_MAX]);

    /** A batch is as large as its bound, and the entry that passes it. */
    private static final int VALUES_A_BATCH = 1 + Limits.APPLY_WORK_BYTES_MAX / VALUE.size();

    private final List<KeyValueMachine> machines =
            List.of(new KeyValueMachine(new MemoryStore()), new KeyValueMachine(new MemoryStore()));

    @Test
    void endsABatchThatDeletesMuch() {
        reachesTheSameStateInSmallBatches(i -> new Command.Delete(1, key(i)));
    }

    @Test
    void endsABatchThatReturnsMuch() {
        reachesTheSameStateInSmallBatches(i -> {
            var read = new Query(new Keys.One(1, key(i)), 1, Query.Content.VALUES);
            return new Command.Txn(List.of(), List.of(read), List.of());
        });
    }

    @Test
    void endsABatchThatComparesMuch() {
        reachesTheSameStateInSmallBatches(i -> {
            var isSame = new Compare.Test.Value(Compare.Relation.EQUAL, VALUE.slice(0, 9));
            var compare = new Compare(new Keys.One(1, key(i)), isSame);
            return new Command.Txn(List.of(compare), List.of(), List.of());
        });
    }

    private void reachesTheSameStateInSmallBatches(IntFunction<Command> command) {
        for (KeyValueMachine machine : machines) {
            for (int i = 0; i < KEYS; i++) {
                applyOne(machine, new Command.Put(1, key(i), VALUE));
            }
        }
        List<Command> commands = IntStream.range(0, KEYS).mapToObj(command).toList();
        KeyValueMachine together = machines.getFirst();
        List<Outcome> outcomes = new ArrayList<>();
        List<Entry> entries = entries(together, commands);
        while (outcomes.size() < KEYS) {
            List<Entry> left = entries.subList(outcomes.size(), KEYS);
            List<Outcome> batch = together.apply(left).orElseThrow();
            assertTrue(batch.size() <= VALUES_A_BATCH, "a batch has " + batch.size());
            outcomes.addAll(batch);
            assertEquals(entries.get(outcomes.size() - 1).id(), together.applied());
        }
        KeyValueMachine alone = machines.getLast();
        List<Outcome> expected = new ArrayList<>();
        for (Command each : commands) expected.add(applyOne(alone, each));
        assertEquals(expected, outcomes);
        assertEquals(alone.digest(), together.digest());
    }

    private static Outcome applyOne(KeyValueMachine machine, Command command) {
        return machine.apply(entries(machine, List.of(command))).orElseThrow().getFirst();
    }

    private static List<Entry> entries(KeyValueMachine machine, List<Command> commands) {
        List<Entry> entries = new ArrayList<>();
        long index = machine.applied().index();
        for (Command command : commands) {
            entries.add(Entry.command(1, ++index, CommandCodec.encode(command)));
        }
        return entries;
    }

    private static Bytes key(int number) {
        return Bytes.utf8("key" + number);
    }
}
