package io.quorate.adapter.rocks;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Previous;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.row.LatestCache;
import io.quorate.core.store.Store;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the processor time that apply takes for keys with a time to live, on RocksDB. The load
 * is that of {@code deploy/bench/run.sh due-leases}. The argument is an empty directory.
 */
final class LeaseBenchmark {
    private static final long SECOND = 1_000_000_000L;
    private static final int KEYS = 100_000;
    private static final int PUTS_A_BATCH = 100;
    private static final int ROUNDS = 5;

    private final KeyValueMachine state;
    private long keys;
    private long spentNanos;

    private LeaseBenchmark(Store store) {
        state = new KeyValueMachine(store, LatestCache.BYTES_DEFAULT);
    }

    public static void main(String[] args) throws StoreOpenException {
        try (var store = TestStores.open(Path.of(args[0]))) {
            var benchmark = new LeaseBenchmark(store);
            for (int round = 0; round < ROUNDS; round++) {
                benchmark.put(SECOND);
                benchmark.report("put and end steadily");
            }
            benchmark.endAll();
            benchmark.spentNanos = 0;
            benchmark.put(25 * SECOND);
            benchmark.report("put");
            benchmark.endAll();
            benchmark.report("end together");
        }
    }

    /** At 10,000 a second. Long TTLs vary, so they end in another order than they began. */
    private void put(long ttlNanos) {
        var random = new SplittableRandom(1);
        for (int done = 0; done < KEYS; done += PUTS_A_BATCH) {
            List<Command> batch = new ArrayList<>();
            batch.add(new Command.ExpireLeases(state.time() + SECOND * PUTS_A_BATCH / 10_000));
            for (int i = 0; i < PUTS_A_BATCH; i++) {
                Bytes key = Bytes.utf8("k" + keys++);
                long life = ttlNanos + random.nextLong(ttlNanos - SECOND + 1);
                batch.add(new Command.Put(Keyspaces.DEFAULT, key, key, 0, life, Previous.LEFT_OUT));
            }
            apply(batch);
        }
    }

    private void endAll() {
        long later = state.time() + 100 * SECOND;
        while (state.nextDeadline().isPresent()) apply(List.of(new Command.ExpireLeases(later)));
    }

    private void apply(List<Command> commands) {
        List<Entry> entries = new ArrayList<>();
        for (Command command : commands) {
            Bytes encoded = CommandCodec.encode(command);
            if (CommandCodec.hasNewerRules(encoded)) encoded = CommandCodec.byRulesOf(2, encoded);
            entries.add(Entry.command(1, state.applied().index() + 1 + entries.size(), encoded));
        }
        var threads = ManagementFactory.getThreadMXBean();
        long begun = threads.getCurrentThreadCpuTime();
        while (state.apply(entries).isEmpty()) LockSupport.parkNanos(SECOND / 10);
        spentNanos += threads.getCurrentThreadCpuTime() - begun;
    }

    private void report(String what) {
        System.out.printf(
                "%-22s %5.1f us a key, digest %s%n", what, spentNanos / 1e3 / KEYS, state.digest());
        spentNanos = 0;
    }
}
