package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Query;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class ApplierTest {

    private static final int KEYS = 33;
    private static final int READS = 3;

    private final KeyValueMachine state = new KeyValueMachine(new MemoryStore());
    private final Applier applying =
            new Applier(state, ReplicaLimits.defaults(), new ApplyDelay(() -> true), () -> false);

    /** Heartbeats leave between two turns. Each of these entries reads 33 MiB. */
    @Test
    void appliesOneEntryPerTurnIfItReadsManyBytes() {
        Bytes value = Bytes.wrap(new byte[1 << 20]);
        for (int i = 1; i <= KEYS; i++) {
            var put = new Command.Put(1, Bytes.utf8("k" + i), value);
            state.apply(List.of(entry(i, put)));
        }
        var all = new Keys.Range(1, Bytes.EMPTY, Bytes.EMPTY);
        var count = new Query(all, Long.MAX_VALUE, Query.Content.COUNT);
        var read = new Command.Txn(List.of(), List.of(count), List.of());
        List<Entry> reads = new ArrayList<>();
        for (int i = 1; i <= READS; i++) reads.add(entry(KEYS + i, read));
        applying.commit(reads);
        for (int i = 1; i <= READS; i++) {
            turn();
            assertEquals(KEYS + i, state.applied().index());
        }
    }

    private void turn() {
        applying.turnBegins();
        while (applying.isDue(0) && !applying.isIdle()) applying.applyBatch(0, (_, _) -> {});
    }

    private static Entry entry(long index, Command command) {
        return Entry.command(1, index, CommandCodec.encode(command));
    }
}
