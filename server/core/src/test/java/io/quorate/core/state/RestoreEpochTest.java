package io.quorate.core.state;

import static io.quorate.core.state.PastVersions.getAt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Digest;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Version;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.digest.DigestScan;
import io.quorate.core.state.table.RevisionJumps;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** The old cluster continues after a backup. A restored cluster must not reuse its numbers. */
class RestoreEpochTest {

    private static final long CLUSTER = 2;
    private static final long JUMP = 3 * NewEpoch.RESTORE_JUMP_MIN;
    private static final long SECOND = 1_000_000_000;

    private final MemoryStore store = new MemoryStore();
    private KeyValueMachine machine = new KeyValueMachine(store);

    private Outcome apply(Command command) {
        LogId last = machine.applied();
        var entry = Entry.command(3, last.index() + 1, CommandCodec.encode(command));
        return machine.apply(List.of(entry)).orElseThrow().getFirst();
    }

    private void begin() {
        assertTrue(machine.beginEpoch(CLUSTER, Members.NONE, 0));
        assertEquals(scanned(), machine.digest());
    }

    private Digest scanned() {
        try (DigestScan scan = machine.view().scan()) {
            while (scan.readMore(Long.MAX_VALUE)) {}
            return scan.digest();
        }
    }

    private static Command.Put put(String key, String value) {
        return new Command.Put(Keyspaces.DEFAULT, Bytes.utf8(key), Bytes.utf8(value));
    }

    private static Command.Once once(long client, long sequence) {
        return new Command.Once(client, sequence, 1, CommandCodec.encode(put("k", "v")));
    }

    @Test
    void revisionsAndIndexesGoOnAboveWhatTheSavedClusterMayHaveGiven() {
        apply(put("a", "1"));
        begin();
        assertEquals(1 + JUMP, machine.revision());
        assertEquals(new LogId(3, 1 + JUMP), machine.applied());
        assertEquals(machine.applied(), new KeyValueMachine(store).applied());
        assertEquals(new Outcome.Put(2 + JUMP), apply(put("b", "1")));
    }

    @Test
    void keysAndTheirHistoryAreUnchanged() {
        apply(put("a", "1"));
        apply(put("a", "2"));
        begin();
        apply(put("a", "3"));
        Bytes key = Bytes.utf8("a");
        assertEquals(3, machine.get(Keyspaces.DEFAULT, key).orElseThrow().version());
        for (long revision : new long[] {2, 2 + JUMP}) {
            assertEquals(
                    Optional.of(new Version(Bytes.utf8("2"), 2, 1, 2, 0)),
                    getAt(machine, Keyspaces.DEFAULT, key, revision));
        }
        assertEquals(
                Optional.of(Bytes.utf8("1")),
                getAt(machine, Keyspaces.DEFAULT, key, 1).map(Version::value));
    }

    @Test
    void theEpochGrowsOnlyIfTheStoreAcceptsIt() {
        apply(put("a", "1"));
        store.stall(true);
        assertFalse(machine.beginEpoch(CLUSTER, Members.NONE, 0));
        assertEquals(0, machine.epoch());
        assertEquals(1, machine.revision());
        store.stall(false);
        begin();
        begin();
        assertEquals(2, machine.epoch());
        assertEquals(1 + 2 * JUMP, new KeyValueMachine(store).revision());
    }

    @Test
    void aClusterRestoredAfterAnotherGivesOtherRevisionsThanThat() {
        apply(put("a", "1"));
        machine.beginEpoch(1, Members.NONE, 0);
        long first = machine.revision();
        var again = new KeyValueMachine(new MemoryStore());
        again.beginEpoch(2, Members.NONE, 0);
        assertTrue(Math.abs(first - again.revision()) >= NewEpoch.RESTORE_JUMP_MIN - 1);
    }

    /** Else an ordered one waits for ever for a sequence that it has used already. */
    @Test
    void registeredClientsAreUnknownAndTheirIdsAreNotGivenAgain() {
        apply(new Command.RegisterClient(60 * SECOND, Command.Order.BY_SEQUENCE));
        for (int sequence = 1; sequence <= 3; sequence++) apply(once(1, sequence));
        begin();
        var refused = assertInstanceOf(Outcome.Refused.class, apply(once(1, 9)));
        assertEquals(new Rejection.UnknownClient(1), refused.rejection());
        var register = new Command.RegisterClient(60 * SECOND, Command.Order.ANY);
        long id = assertInstanceOf(Outcome.Registered.class, apply(register)).client();
        assertTrue(id > JUMP, () -> "client " + id);
        assertEquals(scanned(), machine.digest());
    }

    @Test
    void numbersOfKeyspacesAreNotGivenAgain() {
        var create =
                new Command.CreateKeyspace(
                        "one", Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
        apply(create);
        int before = machine.keyspaces().named("one").orElseThrow().id();
        begin();
        apply(new Command.CreateKeyspace("two", create.replication(), create.limits()));
        int id = machine.keyspaces().named("two").orElseThrow().id();
        assertEquals(before + NewEpoch.RESTORE_KEYSPACES_JUMP + 1, id);
    }

    @Test
    void skippedRevisionsAreNotPartOfTheHistory() {
        for (int i = 0; i < 5; i++) apply(put("a", "1"));
        begin();
        RevisionJumps jumps = machine.jumps();
        long first = 5 + JUMP;
        assertEquals(5, jumps.readableFrom(5));
        assertEquals(first, jumps.readableFrom(6));
        assertEquals(first, jumps.readableFrom(first - 1));
        assertEquals(first, jumps.readableFrom(first));
        assertEquals(first + 1, jumps.readableFrom(first + 1));
        assertEquals(6, jumps.watchableFrom(6), "who has seen all up to 5 goes on");
        assertEquals(first, jumps.watchableFrom(7), "who has seen a sixth has seen another's");
        assertEquals(first, jumps.watchableFrom(first));
    }

    @Test
    void theNewestRevisionsAreCountedWithoutSkippedOnes() {
        for (int i = 0; i < 5; i++) apply(put("a", "1"));
        begin();
        for (int i = 0; i < 3; i++) apply(put("a", "1"));
        long newest = machine.revision();
        assertEquals(newest - 3, machine.jumps().before(newest, 3));
        assertEquals(5, machine.jumps().before(newest, 4));
        assertEquals(2, machine.jumps().before(newest, 7));
        assertEquals(0, machine.jumps().before(newest, 100));
        assertNotEquals(0, newest);
    }
}
