package io.quorate.adapter.rocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Tombstones stay in the database as long as a view may see their rows. Entries must not scan them
 * again and again. The test uses RocksDB's own count of skipped rows. With {@code
 * -Dremoved.rows=10000000} it is a benchmark.
 */
class TombstoneScanTest {

    private static final int ROWS = Integer.getInteger("removed.rows", 40_000);
    private static final int ROWS_AN_ENTRY = 500;
    private static final long LEASE = 77;

    @TempDir Path parent;
    private RocksStore store;
    private KeyValueMachine machine;
    private long longestNanos;

    @BeforeEach
    void open() throws StoreOpenException {
        store = TestStores.open(parent.resolve("store"));
        machine = new KeyValueMachine(store);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void areNotPassedAgainByEachEntryThatRemovesSomeOfADeletedKeyspace() {
        var created =
                (Outcome.OfKeyspace)
                        apply(
                                new Command.CreateKeyspace(
                                        "many",
                                        Keyspace.Replication.CONSENSUS,
                                        KeyspaceLimits.NONE));
        int keyspace = created.keyspace().id();
        fill(keyspace);
        try (var _ = machine.view()) {
            apply(new Command.DeleteKeyspace(keyspace));
            long before = passed();
            int entries = 0;
            while (machine.nextDeadline().isPresent()) {
                apply(new Command.Clock(1));
                entries++;
                if (entries == 10) machine = new KeyValueMachine(store);
            }
            report("keyspace", entries, before);
        }
    }

    @Test
    void areNotPassedAgainByEachEntryThatDeletesARange() {
        fill(1);
        try (var _ = machine.view()) {
            long before = passed();
            int entries = 0;
            for (int i = ROWS_AN_ENTRY; i <= ROWS; i += ROWS_AN_ENTRY) {
                var all = new Keys.Range(1, Bytes.utf8("k"), key(i));
                var deleted = new Outcome.Deleted(machine.revision() + 1, ROWS_AN_ENTRY);
                assertEquals(deleted, apply(new Command.Delete(all, Previous.LEFT_OUT)));
                entries++;
            }
            report("ranges", entries, before);
        }
    }

    @Test
    void areNotPassedAgainByEachEntryThatRemovesSomeOfALease() {
        apply(new Command.GrantLease(LEASE, 1));
        fill(1, LEASE);
        try (var _ = machine.view()) {
            long before = passed();
            int entries = 0;
            while (machine.nextDeadline().isPresent()) {
                apply(new Command.ExpireLeases(1));
                entries++;
                if (entries == 10) machine = new KeyValueMachine(store);
            }
            report("lease", entries, before);
        }
    }

    /** Each removed row is skipped a few times, however many entries there are. */
    private void report(String what, int entries, long before) {
        long passed = passed() - before;
        if (ROWS > 1_000_000) {
            System.out.printf(
                    "%s: %,d rows, %,d entries, the longest %.1f ms, %,d passed%n",
                    what, ROWS, entries, longestNanos / 1e6, passed);
        }
        assertTrue(passed < 12L * ROWS, passed + " passed of " + ROWS);
    }

    private long passed() {
        return store.readProperty(RocksCursor::skipped).orElseThrow();
    }

    private void fill(int keyspace) {
        fill(keyspace, 0);
    }

    private void fill(int keyspace, long lease) {
        List<Entry> entries = new ArrayList<>();
        long index = machine.applied().index();
        for (int i = 0; i < ROWS; i++) {
            var put =
                    new Command.Put(
                            keyspace, key(i), Bytes.utf8("value"), lease, Previous.LEFT_OUT);
            entries.add(Entry.command(1, ++index, CommandCodec.encode(put)));
            if (entries.size() == 1_000 || i == ROWS - 1) {
                while (machine.apply(entries).isEmpty()) Thread.onSpinWait();
                entries.clear();
            }
        }
    }

    private Outcome apply(Command command) {
        long index = machine.applied().index() + 1;
        var entries = List.of(Entry.command(1, index, CommandCodec.encode(command)));
        long begun = System.nanoTime();
        var outcomes = machine.apply(entries);
        while (outcomes.isEmpty()) outcomes = machine.apply(entries);
        longestNanos = Math.max(longestNanos, System.nanoTime() - begun);
        return outcomes.get().getFirst();
    }

    private static Bytes key(int number) {
        return Bytes.utf8("k%09d".formatted(number));
    }
}
