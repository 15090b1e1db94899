package io.quorate.core.state.table;

import static io.quorate.core.state.PastVersions.getAt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.core.Bytes;
import io.quorate.core.access.Owner;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.core.state.row.LatestCache;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class LeaseTableTest {

    private static final long TTL = 1_000;

    private final MemoryStore store = new MemoryStore();
    private KeyValueMachine machine = new KeyValueMachine(store);

    @Test
    void removesWhatIsAttachedWhenItEnds() {
        long lease = grant();
        apply(put("a", lease), put("b", 0), put("c", lease));
        assertEquals(lease, machine.get(1, bytes("a")).orElseThrow().lease());
        apply(new Command.Clock(TTL - 1));
        assertEquals(3, machine.revision());
        apply(new Command.Clock(TTL));
        assertEquals(4, machine.revision());
        assertEquals(List.of("b"), keys());
        assertEquals(bytes("v"), getAt(machine, 1, bytes("a"), 3).orElseThrow().value());
        assertEquals(OptionalLong.empty(), machine.nextDeadline());
        assertEquals(List.of(), machine.leases(Owner.ANYONE));
        assertEquals(0, rows());
    }

    @Test
    void lastsItsWholeTtlFromAKeepAlive() {
        long lease = grant();
        apply(new Command.Clock(600));
        assertEquals(
                new Outcome.Leased(lease, TTL, 400), apply(new Command.LeaseTimeToLive(lease)));
        assertEquals(new Outcome.Leased(lease, TTL, TTL), apply(new Command.KeepAliveLease(lease)));
        assertEquals(OptionalLong.of(1_600), machine.nextDeadline());
        apply(new Command.Clock(1_599));
        assertEquals(List.of(lease), machine.leases(Owner.ANYONE));
    }

    @Test
    void isRevokedWithAllThatIsAttached() {
        long lease = grant();
        apply(put("a", lease), put("b", lease));
        assertEquals(new Outcome.Deleted(3, 2), apply(new Command.RevokeLease(lease)));
        assertEquals(List.of(), keys());
        var unknown = new Outcome.Refused(new Rejection.UnknownLease(lease));
        assertEquals(unknown, apply(new Command.RevokeLease(lease)));
        assertEquals(unknown, apply(new Command.KeepAliveLease(lease)));
        assertEquals(unknown, apply(new Command.LeaseTimeToLive(lease)));
        assertEquals(unknown, apply(put("a", lease)));
        assertEquals(3, machine.revision());
    }

    @Test
    void seesWhatTheSameBatchAttachedAndTookAway() {
        long lease = grant();
        apply(put("old", lease), put("moved", lease));
        long other = grant();
        applyAll(
                put("new", lease),
                put("moved", other),
                new Command.Delete(1, bytes("old")),
                put("old", lease),
                put("twice", lease),
                put("twice", 0),
                new Command.RevokeLease(lease));
        assertEquals(List.of("moved", "twice"), keys());
        apply(new Command.RevokeLease(other));
        assertEquals(List.of("twice"), keys());
        assertEquals(0, rows());
    }

    @Test
    void isLeftByAKeyThatIsPutWithoutIt() {
        long lease = grant();
        apply(put("a", lease));
        apply(put("a", 0));
        assertEquals(new Outcome.Deleted(2, 0), apply(new Command.RevokeLease(lease)));
        assertEquals(List.of("a"), keys());
    }

    @Test
    void refusesAWholeTransactionForAnUnknownLease() {
        var txn = new Command.Txn(List.of(), List.of(put("a", 0), put("b", 77)), List.of());
        assertEquals(new Outcome.Refused(new Rejection.UnknownLease(77)), apply(txn));
        assertEquals(0, machine.revision());
        assertEquals(List.of(), keys());
    }

    @Test
    void hasTheRequestedIdOrAnUnusedOne() {
        assertEquals(new Outcome.Leased(7, TTL, TTL), apply(new Command.GrantLease(7, TTL)));
        assertEquals(
                new Outcome.Refused(new Rejection.LeaseExists(7)),
                apply(new Command.GrantLease(7, TTL)));
        assertEquals(new Outcome.Leased(3, TTL, TTL), apply(new Command.GrantLease(0, TTL)));
    }

    @Test
    void isComparedInTransactions() {
        long lease = grant();
        apply(put("a", lease));
        var compare =
                new Compare(
                        new Keys.One(1, bytes("a")),
                        new Compare.Test.Number(
                                Compare.Field.LEASE, Compare.Relation.EQUAL, lease));
        var outcome = (Outcome.Txn) apply(new Command.Txn(List.of(compare), List.of(), List.of()));
        assertEquals(Outcome.Branch.SUCCESS, outcome.branch());
    }

    /** However many entries a replica applies at once, each ends what is due first by then. */
    @Test
    void endsTheSameLeaseByTheSameEntryWhateverTheBatches() {
        long kept = grant();
        long other = ((Outcome.Leased) apply(new Command.GrantLease(0, TTL + 1))).lease();
        apply(put("kept", kept), put("other", other));
        applyAll(
                new Command.Clock(2),
                new Command.KeepAliveLease(kept),
                new Command.Clock(9 * TTL),
                new Command.Put(1, bytes("last"), bytes("v"), 0, Previous.LEFT_OUT));
        assertEquals(List.of("kept", "last"), keys());
    }

    @Test
    void endsWithinTheBatchThatGrantedItToo() {
        var outcomes =
                applyAll(
                        new Command.GrantLease(7, TTL),
                        put("a", 7),
                        new Command.Clock(TTL),
                        new Command.KeepAliveLease(7));
        assertEquals(new Outcome.Refused(new Rejection.UnknownLease(7)), outcomes.getLast());
        assertEquals(List.of(), keys());
        assertEquals(0, rows());
    }

    /** More keys than one entry may look at: it ends piece by piece, and nobody can keep it. */
    @Test
    void endsInPiecesIfMoreIsAttachedThanOneEntryMayRemove() {
        long lease = grant();
        int more = Limits.ENTRY_KEYS_MAX + 5;
        for (int i = 0; i < more; i++) apply(put("k" + i, lease));
        apply(new Command.Clock(TTL));
        assertEquals(5, keys().size());
        assertEquals(OptionalLong.of(0), machine.nextDeadline());
        assertEquals(
                new Outcome.Refused(new Rejection.UnknownLease(lease)),
                apply(new Command.KeepAliveLease(lease)));
        machine = new KeyValueMachine(store);
        apply(new Command.Clock(TTL));
        assertEquals(List.of(), keys());
        assertEquals(more + 2, machine.revision());
        assertEquals(OptionalLong.empty(), machine.nextDeadline());
        assertEquals(0, rows());
    }

    /** Where a lease had nothing left another of its id may have something. */
    @Test
    void takesAllKeysAlongIfItsIdWasThereBefore() {
        apply(new Command.GrantLease(7, TTL), put("b", 7), put("d", 7));
        apply(new Command.RevokeLease(7));
        apply(new Command.GrantLease(7, TTL), put("a", 7), put("c", 7), put("e", 7));
        apply(new Command.RevokeLease(7));
        assertEquals(List.of(), keys());
        assertEquals(0, rows());
    }

    @Test
    void isTheSameAfterARestart() {
        long lease = grant();
        apply(put("a", lease));
        machine = new KeyValueMachine(store);
        assertEquals(List.of(lease), machine.leases(Owner.ANYONE));
        assertEquals(OptionalLong.of(TTL), machine.nextDeadline());
        apply(new Command.Clock(TTL));
        assertEquals(List.of(), keys());
    }

    @Test
    void changesNothingIfTheStoreRefusesTheBatch() {
        long lease = grant();
        apply(put("a", lease));
        store.stall(true);
        List<Entry> entries = entries(new Command.RevokeLease(lease), put("b", 0));
        assertEquals(Optional.empty(), machine.apply(entries));
        assertEquals(List.of(lease), machine.leases(Owner.ANYONE));
        store.stall(false);
        machine.apply(entries);
        assertEquals(List.of("b"), keys());
    }

    private long grant() {
        return ((Outcome.Leased) apply(new Command.GrantLease(0, TTL))).lease();
    }

    private static Command.Put put(String key, long lease) {
        return new Command.Put(1, bytes(key), bytes("v"), lease, Previous.LEFT_OUT);
    }

    private static Bytes bytes(String text) {
        return Bytes.utf8(text);
    }

    private Outcome apply(Command... commands) {
        return applyAll(commands).getLast();
    }

    private List<Outcome> applyAll(Command... commands) {
        return machine.apply(entries(commands)).orElseThrow();
    }

    private List<Entry> entries(Command... commands) {
        List<Entry> entries = new ArrayList<>();
        long index = machine.applied().index();
        for (Command command : commands) {
            entries.add(Entry.command(1, ++index, CommandCodec.encode(command)));
        }
        return entries;
    }

    private List<String> keys() {
        try (KeyValueView view = machine.view();
                RangeCursor cursor = view.range(1, Bytes.EMPTY, Bytes.EMPTY)) {
            return cursor.next(100_000, 1 << 30).versions().stream()
                    .map(found -> new String(found.key().toArray(), StandardCharsets.UTF_8))
                    .toList();
        }
    }

    /** How many rows there are of leases and what is attached to them. */
    private int rows() {
        int count = 0;
        try (StoreView view = store.view();
                StoreCursor rows = view.cursor(ColumnFamily.META, bytes("k"), bytes("m"))) {
            for (; rows.isValid(); rows.next()) count++;
        }
        return count;
    }

    @Test
    void isRefusedBeyondTheLimit() {
        applyAll(
                IntStream.rangeClosed(1, Limits.LEASES_MAX)
                        .mapToObj(id -> new Command.GrantLease(id, TTL))
                        .toArray(Command[]::new));
        assertEquals(
                new Outcome.Refused(new Rejection.TooManyLeases(Limits.LEASES_MAX)),
                apply(new Command.GrantLease(0, TTL)));
    }

    @Test
    void removesAKeyOnceThatTheSameBatchAttachedAgain() {
        long lease = grant();
        apply(put("a", lease));
        assertEquals(
                new Outcome.Deleted(4, 1),
                apply(put("a", 0), put("a", lease), new Command.RevokeLease(lease)));
    }

    @Test
    void aRevokeFindsTheSameKeysInTheCacheAsInTheStore() {
        var uncached = new MemoryStore();
        var random = new SplittableRandom(1);
        for (int batch = 0; batch < 3_000; batch++) {
            List<Entry> entries =
                    entries(
                            Stream.generate(() -> leaseCommand(random))
                                    .limit(random.nextInt(1, 4))
                                    .toArray(Command[]::new));
            assertEquals(
                    new KeyValueMachine(uncached, new LatestCache(0)).apply(entries),
                    machine.apply(entries),
                    "batch " + batch + " of seed 1");
        }
    }

    private static Command leaseCommand(SplittableRandom random) {
        long lease = random.nextInt(1, 3);
        String key = "k" + random.nextInt(3);
        return switch (random.nextInt(7)) {
            case 0, 1 -> new Command.GrantLease(lease, TTL);
            case 2 -> new Command.RevokeLease(lease);
            case 3 -> new Command.Delete(1, bytes(key));
            default -> put(key, lease);
        };
    }

    @Test
    void isNotListedWhileItsKeysAreRemovedInPieces() {
        long lease = grant();
        applyAll(
                IntStream.range(0, 30_000)
                        .mapToObj(key -> put("k" + key, lease))
                        .toArray(Command[]::new));
        apply(new Command.RevokeLease(lease));
        assertFalse(keys().isEmpty());
        assertEquals(List.of(), machine.leases(Owner.ANYONE));
    }
}
