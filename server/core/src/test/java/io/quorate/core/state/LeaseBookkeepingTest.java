package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.access.Owner;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.Entry;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The count of leases, their attached keys and the digest, whatever the batches are. */
class LeaseBookkeepingTest {

    private static final long TTL = Limits.TTL_NANOS_MIN;

    private final MemoryStore store = new MemoryStore();
    private final KeyValueMachine machine = new KeyValueMachine(store);

    private static Command put(String key, long lease, long ttlNanos) {
        return new Command.Put(
                1, Bytes.utf8(key), Bytes.utf8("v"), lease, ttlNanos, Previous.LEFT_OUT);
    }

    /** Returns the last outcome of the batch. */
    private Outcome apply(Command... commands) {
        List<Entry> entries = new ArrayList<>();
        long index = machine.applied().index();
        for (Command command : commands)
            entries.add(Entry.command(1, ++index, CommandCodec.encode(command)));
        return machine.apply(entries).orElseThrow().getLast();
    }

    @Test
    void aKeyThatExpiresMakesRoomForExactlyOneLease() {
        apply(
                IntStream.range(3, Limits.LEASES_MAX + 2)
                        .mapToObj(id -> new Command.GrantLease(id, 2 * TTL))
                        .toArray(Command[]::new));
        apply(put("a", 0, TTL));
        assertEquals(
                new Outcome.Refused(new Rejection.TooManyLeases(Limits.LEASES_MAX)),
                apply(
                        new Command.Clock(TTL),
                        new Command.GrantLease(1, TTL),
                        new Command.GrantLease(2, TTL)));
        assertEquals(Limits.LEASES_MAX, machine.leases(Owner.ANYONE).size());
    }

    @Test
    void aRevokeRemovesAStoredKeyBehindOneOfItsOwnBatch() {
        apply(new Command.GrantLease(7, TTL), put("b", 7, 0));
        assertEquals(new Outcome.Deleted(3, 2), apply(put("a", 7, 0), new Command.RevokeLease(7)));
    }
}
