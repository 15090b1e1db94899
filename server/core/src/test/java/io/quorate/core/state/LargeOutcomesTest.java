package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.table.StoredClient;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** A replica has to read the outcomes that it removes, and does nothing else meanwhile. */
class LargeOutcomesTest {

    private static final long TTL = Limits.TTL_NANOS_MIN;
    private static final Bytes KEY = Bytes.utf8("key");
    private static final Bytes VALUE = Bytes.wrap(new byte[Limits.OUTCOME_BYTES_MAX - 64]);

    /** With these outcomes a client has more than a batch, or an entry, reads of several. */
    private static final int OUTCOMES = 1 + Limits.APPLY_WORK_BYTES_MAX / VALUE.size();

    private final MemoryStore store = new MemoryStore();
    private final KeyValueMachine machine = new KeyValueMachine(store);
    private final List<Long> clients = new ArrayList<>();

    @BeforeEach
    void keepThree() {
        var change = CommandCodec.encode(new Command.Put(1, KEY, VALUE, 0, Previous.WANTED));
        apply(new Command.Put(1, KEY, VALUE));
        for (int i = 0; i < 3; i++) {
            var register = new Command.RegisterClient(TTL, Command.Order.ANY);
            long client = ((Outcome.Registered) apply(register)).client();
            for (int j = 1; j <= OUTCOMES; j++) apply(new Command.Once(client, j, 1, change));
            clients.add(client);
        }
    }

    @Test
    void ofExpiredClientsAreRemovedByManyEntries() {
        for (int left = 2; left >= 0; left--) {
            apply(new Command.ExpireLeases(TTL));
            assertEquals(left, StoredClient.in(store).size());
        }
    }

    /** An old log may have such an entry, and its meaning must not change. */
    @Test
    void areAllRemovedByTheOldRules() {
        apply(new Command.Clock(TTL));
        assertEquals(0, StoredClient.in(store).size());
    }

    @Test
    void endABatchThatRemovesThem() {
        List<Entry> entries = new ArrayList<>();
        long index = machine.applied().index();
        for (long client : clients)
            entries.add(entry(++index, new Command.UnregisterClient(client)));
        assertEquals(1, machine.apply(entries).orElseThrow().size());
    }

    private Outcome apply(Command command) {
        Entry entry = entry(machine.applied().index() + 1, command);
        return machine.apply(List.of(entry)).orElseThrow().getFirst();
    }

    private static Entry entry(long index, Command command) {
        return Entry.command(1, index, CommandCodec.encode(command));
    }
}
