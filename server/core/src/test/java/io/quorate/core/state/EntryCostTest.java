package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.Entry;
import io.quorate.core.store.MeteredStore;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Whatever a client sends and however large the state is, apply touches a bounded number of rows
 * and bytes. The store counts them, so the test does not rely on the state machine's own budget.
 */
@Tag("slow")
class EntryCostTest {

    private static final int MIB = 1 << 20;

    /** An entry reads each key, and the row that attaches it to a lease. */
    private static final int READ_ROWS_MAX = 2 * Limits.ENTRY_KEYS_MAX + 2_000;

    /** Without the keys, which only their number limits. */
    private static final int READ_BYTES_MAX = Limits.ENTRY_READ_BYTES_MAX + 8 * MIB;

    /** A removed key changes up to five rows, and four of them contain the key. */
    private static final int WRITTEN_ROWS_MAX = 5 * Limits.ENTRY_KEYS_MAX + 2_000;

    private static final int WRITTEN_BYTES_MAX =
            4 * Limits.ENTRY_KEY_BYTES_MAX + 2 * Limits.ENTRY_BYTES_MAX;

    /** Four seeds have each shape and each end. Sixteen have all their combinations. */
    private static final int SEEDS = Integer.getInteger("cost.seeds", 4);

    private enum Situation {
        TOO_MANY_KEYS,
        TOO_MUCH_HELD,
        TOO_MUCH_READ,
        TOO_MUCH_REMOVED,
        BATCH_ENDED_EARLY,
        REMOVAL_CONTINUED,
        SEQUENCE_LEAPT
    }

    private final Map<Situation, Integer> counts = new EnumMap<>(Situation.class);
    private MeteredStore store;
    private KeyValueMachine machine;
    private long readBytesMax;

    @Test
    void noEntryCostsMoreThanItsBounds() {
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                run(seed);
            } catch (RuntimeException | AssertionError broken) {
                throw new AssertionError("seed " + seed + ": " + broken, broken);
            }
        }
        System.out.println("cost of entries: " + counts);
        assertEquals(EnumSet.allOf(Situation.class), counts.keySet());
    }

    private void run(int seed) {
        store = new MeteredStore();
        machine = new KeyValueMachine(store, 0);
        var random = new SplittableRandom(seed);
        var shapes = CostlyCommands.Shape.values();
        var ends = CostlyCommands.End.values();
        var shape = shapes[seed % shapes.length];
        var end = ends[(seed + seed / shapes.length) % ends.length];
        var costly = new CostlyCommands(random, shape, end);
        readBytesMax = READ_BYTES_MAX + (long) Limits.ENTRY_KEYS_MAX * shape.keyBytes;
        apply(costly.setUp());
        fill(costly);
        apply(
                new Command.Delete(
                        new Keys.Range(CostlyCommands.KEYSPACE, Bytes.EMPTY, Bytes.EMPTY),
                        Previous.LEFT_OUT));
        for (int i = 0; i < 16; i++) apply(costly.any());
        fill(costly);
        apply(costly.end());
        while (machine.nextDeadline().isPresent()) {
            assertTrue(machine.applied().index() < 10_000, "the removal does not end");
            apply(new Command.ExpireLeases(Limits.TTL_NANOS_MAX));
            if (machine.nextDeadline().isPresent()) saw(Situation.REMOVAL_CONTINUED);
        }
        sendExtremeNumbers(new ExtremeCommands(random));
    }

    private void fill(CostlyCommands costly) {
        store.reads.allow(Long.MAX_VALUE, Long.MAX_VALUE);
        costly.fill(key -> machine.get(CostlyCommands.KEYSPACE, key).isEmpty())
                .forEach(this::apply);
    }

    private void sendExtremeNumbers(ExtremeCommands extremes) {
        for (int i = 0; i < 500; i++) {
            if (i % 50 == 0) leap(extremes);
            Command command = extremes.any();
            if (Limits.whyInvalid(command).isEmpty()) extremes.answered(apply(command));
        }
    }

    /** A new client begins at any sequence, and claims the answers to all earlier ones. */
    private void leap(ExtremeCommands extremes) {
        var register = new Command.RegisterClient(Limits.TTL_NANOS_MAX, Command.Order.ANY);
        var registered = (Outcome.Registered) apply(register);
        extremes.answered(registered);
        long sequence = Math.clamp(extremes.number(), 1, Limits.SEQUENCE_MAX);
        Bytes change = CommandCodec.encode(new Command.Delete(Keyspaces.DEFAULT, Bytes.utf8("k")));
        Outcome outcome = apply(new Command.Once(registered.client(), sequence, sequence, change));
        boolean isDone = outcome instanceof Outcome.Deleted;
        if (isDone && sequence > READ_ROWS_MAX) saw(Situation.SEQUENCE_LEAPT);
    }

    private Outcome apply(Command command) {
        return apply(List.of(command)).getFirst();
    }

    /** Applies one batch, which may leave out the last commands. It may cost two entries. */
    private List<Outcome> apply(List<Command> commands) {
        List<Entry> entries = new ArrayList<>();
        for (Command command : commands) {
            long index = machine.applied().index() + 1 + entries.size();
            entries.add(Entry.command(1, index, proposed(command)));
        }
        long times = Math.min(2, entries.size());
        store.reads.allow(times * READ_ROWS_MAX, times * readBytesMax);
        store.writes.allow(times * WRITTEN_ROWS_MAX, times * WRITTEN_BYTES_MAX);
        List<Outcome> outcomes = machine.apply(entries).orElseThrow();
        if (outcomes.size() < entries.size()) saw(Situation.BATCH_ENDED_EARLY);
        for (Outcome outcome : outcomes) {
            if (outcome instanceof Outcome.Refused(Rejection why)) refused(why);
        }
        return outcomes;
    }

    /** The command as the leader of an upgraded cluster writes it into the log. */
    private static Bytes proposed(Command command) {
        Bytes encoded = CommandCodec.encode(command);
        if (command instanceof Command.ExpireLeases) return encoded;
        assertEquals(Optional.empty(), Limits.whyInvalid(command));
        return CommandCodec.hasNewerRules(encoded)
                ? CommandCodec.byRulesOf(ClusterVersion.NEWEST, encoded)
                : encoded;
    }

    private void refused(Rejection why) {
        if (why instanceof Rejection.TooManyKeys) saw(Situation.TOO_MANY_KEYS);
        if (!(why instanceof Rejection.TooManyBytes(int max))) return;
        if (max == Limits.ENTRY_BYTES_MAX) saw(Situation.TOO_MUCH_HELD);
        if (max == Limits.ENTRY_READ_BYTES_MAX) saw(Situation.TOO_MUCH_READ);
        if (max == Limits.ENTRY_KEY_BYTES_MAX) saw(Situation.TOO_MUCH_REMOVED);
    }

    private void saw(Situation situation) {
        counts.merge(situation, 1, Integer::sum);
    }
}
