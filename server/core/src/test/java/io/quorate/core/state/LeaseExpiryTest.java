package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.access.Owner;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Digest;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.row.LatestCache;
import io.quorate.core.state.table.LeaseTable;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.MeteredStore;
import io.quorate.core.store.Store;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** Lease expiry from cluster version 2 on. */
@Tag("slow")
class LeaseExpiryTest {

    private static final long TTL = Limits.TTL_NANOS_MIN;
    private static final int LOCK = 77;

    private final MemoryStore store = new MemoryStore();
    private KeyValueMachine machine = new KeyValueMachine(store, LatestCache.BYTES_DEFAULT);

    /** Each key takes two steps of what an entry may do: its lease, and itself. */
    @Test
    void endTogetherAsManyAsOneEntryMay() {
        int keys = Limits.EXPIRED_KEYS_MAX;
        apply(IntStream.range(0, keys).mapToObj(i -> put("k" + i, TTL)).toList());
        apply(new Command.ExpireLeases(TTL - 1));
        assertEquals(keys, machine.leases(Owner.ANYONE).size());
        long revision = machine.revision();
        apply(new Command.ExpireLeases(TTL));
        assertEquals(keys / 2, machine.leases(Owner.ANYONE).size());
        assertEquals(revision + 1, machine.revision());
        apply(new Command.ExpireLeases(TTL));
        assertEquals(List.of(), machine.leases(Owner.ANYONE));
        assertEquals(OptionalLong.empty(), machine.nextDeadline());
        assertTrue(machine.get(1, Bytes.utf8("k0")).isEmpty());
    }

    /** Only a key that has left the cache, as after a restart, is looked up in the store. */
    @Test
    void endWithoutAReadOfTheStoreAndAlikeWithoutTheCache() {
        var metered = new MeteredStore();
        List<Digest> digests = new ArrayList<>();
        for (Store under : List.of(metered, store)) {
            machine = new KeyValueMachine(under, LatestCache.BYTES_DEFAULT);
            apply(new Command.ExpireLeases(1));
            apply(IntStream.range(0, 500).mapToObj(i -> put("k" + i % 400, 2 * TTL - i)).toList());
            if (under == store) machine.switchStore(store);
            metered.reads.allow(0, 0);
            apply(new Command.ExpireLeases(3 * TTL));
            assertEquals(List.of(), machine.leases(Owner.ANYONE));
            digests.add(machine.digest());
        }
        assertEquals(digests.getFirst(), digests.getLast());
    }

    /** The later a key was put here, the sooner it goes; some are put by the very batch. */
    @Test
    void endInTheOrderOfTheirDeadlines() {
        for (int i = 9; i > 5; i--) apply(put("k" + i, i * TTL));
        List<Command> batch = new ArrayList<>();
        for (int i = 5; i > 0; i--) batch.add(put("k" + i, i * TTL));
        batch.add(put("k8", 9 * TTL));
        batch.add(new Command.ExpireLeases(7 * TTL));
        apply(batch);
        for (int i = 1; i <= 9; i++) {
            assertEquals(i > 7, machine.get(1, Bytes.utf8("k" + i)).isPresent(), "k" + i);
        }
        apply(new Command.ExpireLeases(9 * TTL));
        assertEquals(OptionalLong.empty(), machine.nextDeadline());
    }

    /** Somebody waits for a lock, but nobody waits for a cached key to expire. */
    @Test
    void leasesOfLocksDoNotWaitForTtlKeys() {
        apply(
                IntStream.range(0, Limits.EXPIRED_KEYS_MAX)
                        .mapToObj(i -> put("k" + i, TTL))
                        .toList());
        apply(new Command.GrantLease(LOCK, 2 * TTL), under("lock", LOCK));
        apply(new Command.ExpireLeases(3 * TTL));
        assertTrue(machine.get(1, Bytes.utf8("lock")).isEmpty());
        assertEquals(1 + Limits.EXPIRED_KEYS_MAX / 2, machine.leases(Owner.ANYONE).size());
    }

    /** The budget of an entry ends in the middle of a lease, or the first one alone exceeds it. */
    @ParameterizedTest
    @CsvSource({"286, 6", "2, 3000"})
    void loseAllTheirKeysAtOneRevision(int leases, int keys) {
        List<Command> commands = new ArrayList<>();
        for (int lease = 1; lease <= leases; lease++) {
            commands.add(new Command.GrantLease(lease, TTL));
            for (int key = 0; key < keys; key++) commands.add(under(lease + "/" + key, lease));
        }
        apply(commands);
        apply(new Command.ExpireLeases(TTL));
        assertEquals(1, machine.leases(Owner.ANYONE).size());
        for (int lease = 1; lease <= leases; lease++) {
            for (int key = 0; key < keys; key++) {
                assertEquals(
                        lease == leases, machine.get(1, Bytes.utf8(lease + "/" + key)).isPresent());
            }
        }
    }

    /** Nor for one that began to end and has more keys than an entry removes. */
    @Test
    void largeLeasesExpireBesideOthers() {
        int keys = 3 * Limits.ENTRY_KEYS_MAX;
        apply(new Command.GrantLease(1, TTL));
        apply(IntStream.range(0, keys).mapToObj(i -> under("k" + i, 1)).toList());
        apply(new Command.GrantLease(LOCK, 2 * TTL), under("lock", LOCK));
        apply(new Command.ExpireLeases(3 * TTL));
        apply(new Command.ExpireLeases(3 * TTL));
        assertTrue(machine.get(1, Bytes.utf8("lock")).isEmpty());
        assertEquals(
                new Outcome.Refused(new Rejection.UnknownLease(1)),
                apply(new Command.KeepAliveLease(1)));
        machine = new KeyValueMachine(store, LatestCache.BYTES_DEFAULT);
        for (int i = 0; i < 2; i++) apply(new Command.ExpireLeases(3 * TTL));
        assertEquals(OptionalLong.empty(), machine.nextDeadline());
        assertTrue(machine.get(1, Bytes.utf8("k1")).isEmpty());
    }

    /** The old lease frees its place for the new one. In version 1 both counted. */
    @Test
    void aKeyThatIsPutAgainFreesItsLeaseForTheNext() {
        apply(put("a", TTL));
        apply(
                IntStream.range(1, Limits.LEASES_MAX)
                        .mapToObj(i -> (Command) new Command.GrantLease(i, TTL))
                        .toList());
        var tooMany = new Outcome.Refused(new Rejection.TooManyLeases(Limits.LEASES_MAX));
        assertEquals(tooMany, apply(put("a", TTL)));
        assertEquals(new Outcome.Put(2), applyByNewRules(put("a", TTL)));
        assertEquals(tooMany, applyByNewRules(put("b", TTL)));
        var swap = List.<Operation>of(put("b", TTL), new Command.Delete(1, Bytes.utf8("a")));
        applyByNewRules(new Command.Txn(List.of(), swap, List.of()));
        assertTrue(machine.get(1, Bytes.utf8("b")).isPresent());
        assertEquals(Limits.LEASES_MAX, machine.leases(Owner.ANYONE).size());
    }

    /** Somebody chose the index of an entry to come; before, that entry was refused. */
    @Test
    void generatedIdsAvoidThoseThatClientsChose() {
        apply(new Command.GrantLease(2, TTL), new Command.GrantLease(3, TTL));
        assertEquals(
                new Outcome.Refused(new Rejection.LeaseExists(3)),
                apply(new Command.GrantLease(0, TTL)));
        apply(new Command.GrantLease(5, TTL));
        var drawn = (Outcome.Leased) applyByNewRules(new Command.GrantLease(0, TTL));
        assertEquals(4, machine.leases(Owner.ANYONE).size());
        assertTrue(drawn.lease() > 0 && drawn.lease() < LeaseTable.TTL_LEASE_ID_MIN);
        var next = (Outcome.Leased) applyByNewRules(new Command.GrantLease(0, TTL));
        assertEquals(6, next.lease());
    }

    private static Command.Put put(String key, long ttlNanos) {
        return new Command.Put(1, Bytes.utf8(key), Bytes.utf8("v"), 0, ttlNanos, Previous.LEFT_OUT);
    }

    private static Command under(String key, long lease) {
        return new Command.Put(1, Bytes.utf8(key), Bytes.utf8("v"), lease, Previous.LEFT_OUT);
    }

    private Outcome applyByNewRules(Command command) {
        return applyEncoded(List.of(CommandCodec.byRulesOf(2, CommandCodec.encode(command))));
    }

    private Outcome apply(Command... commands) {
        return apply(List.of(commands));
    }

    private Outcome apply(List<? extends Command> commands) {
        return applyEncoded(commands.stream().map(CommandCodec::encode).toList());
    }

    private Outcome applyEncoded(List<Bytes> commands) {
        List<Entry> entries = new ArrayList<>();
        long index = machine.applied().index();
        for (Bytes command : commands) entries.add(Entry.command(1, ++index, command));
        Outcome last = new Outcome.Nothing();
        while (!entries.isEmpty()) {
            List<Outcome> outcomes = machine.apply(entries).orElseThrow();
            last = outcomes.getLast();
            entries = entries.subList(outcomes.size(), entries.size());
        }
        return last;
    }
}
