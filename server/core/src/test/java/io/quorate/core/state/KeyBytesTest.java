package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.Entry;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** A removed key is in several rows of a batch, and may be much longer than its value. */
class KeyBytesTest {

    private static final long TTL = Limits.TTL_NANOS_MIN;
    private static final int LEASE = 77;
    private static final int KEYS = Limits.ENTRY_KEY_BYTES_MAX / Limits.KEY_BYTES_MAX;

    private final KeyValueMachine machine = new KeyValueMachine(new MemoryStore());

    @BeforeEach
    void fill() {
        apply(CommandCodec.encode(new Command.GrantLease(LEASE, TTL)));
        for (int i = 0; i < KEYS; i++) {
            var put = new Command.Put(1, key(i), Bytes.EMPTY, LEASE, Previous.LEFT_OUT);
            apply(CommandCodec.encode(put));
        }
    }

    @Test
    void ofADeletedRangeAreBounded() {
        assertEquals(
                new Outcome.Refused(new Rejection.TooManyBytes(Limits.ENTRY_KEY_BYTES_MAX)),
                apply(CommandCodec.byRulesOf(2, delete(0, KEYS))));
        assertEquals(
                new Outcome.Deleted(KEYS + 1, KEYS - 1),
                apply(CommandCodec.byRulesOf(2, delete(0, KEYS - 1))));
    }

    /** An old log may have such an entry, and its meaning must not change. */
    @Test
    void areNotBoundedByTheOldRules() {
        assertEquals(new Outcome.Deleted(KEYS + 1, KEYS), apply(delete(0, KEYS)));
    }

    /** The leader marks the entries for which there are newer rules. */
    @Test
    void areBoundedInEachDeleteOfARange() {
        assertTrue(CommandCodec.hasNewerRules(delete(0, KEYS)));
    }

    @Test
    void ofAnEndedLeaseAreRemovedByManyEntries() {
        Bytes revoke = CommandCodec.encode(new Command.RevokeLease(LEASE));
        assertEquals(
                new Outcome.Deleted(KEYS + 1, KEYS - 1), apply(CommandCodec.byRulesOf(2, revoke)));
        apply(CommandCodec.encode(new Command.ExpireLeases(1)));
        assertTrue(machine.nextDeadline().isEmpty());
        assertTrue(machine.get(1, key(KEYS - 1)).isEmpty());
    }

    @Test
    void ofDueLeasesAreRemovedByManyEntries() {
        apply(CommandCodec.encode(new Command.ExpireLeases(TTL)));
        assertTrue(machine.nextDeadline().isPresent());
        apply(CommandCodec.encode(new Command.ExpireLeases(TTL)));
        assertTrue(machine.nextDeadline().isEmpty());
    }

    /** What a batch holds is bounded too, by whichever rules its entries are done. */
    @Test
    void endABatch() {
        int half = KEYS / 2;
        List<Entry> entries =
                List.of(
                        Entry.command(1, KEYS + 2, delete(0, half)),
                        Entry.command(1, KEYS + 3, delete(half, KEYS)),
                        Entry.command(1, KEYS + 4, delete(0, KEYS)));
        assertEquals(2, machine.apply(entries).orElseThrow().size());
    }

    private static Bytes delete(int from, int to) {
        var range = new Keys.Range(1, key(from), key(to));
        return CommandCodec.encode(new Command.Delete(range, Previous.LEFT_OUT));
    }

    private static Bytes key(int number) {
        String digits = "%06d".formatted(number);
        return Bytes.utf8(digits + "x".repeat(Limits.KEY_BYTES_MAX - digits.length()));
    }

    private Outcome apply(Bytes command) {
        long index = machine.applied().index() + 1;
        return machine.apply(List.of(Entry.command(1, index, command))).orElseThrow().getFirst();
    }
}
