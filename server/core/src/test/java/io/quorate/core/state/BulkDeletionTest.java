package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.AccountEditor;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Owner;
import io.quorate.core.access.User;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Selection;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.state.digest.DigestCoverage;
import io.quorate.core.state.mvcc.Feeds;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** An ordinary delete on a second machine shows what a bulk delete has to leave. */
class BulkDeletionTest {

    private static final int KEYS = 3_500;
    private static final long LEASE = 7;
    private static final long MINUTE = 60_000_000_000L;
    private static final Keys.Range RANGE = range(100, KEYS - 100);

    /** Four steps measure the range, and four copy it. */
    private static final int STEPS = 8;

    private static final class Member {

        MemoryStore store = new MemoryStore();
        KeyValueMachine state = new KeyValueMachine(store);

        List<Entry> entries(Command... commands) {
            long first = state.applied().index() + 1;
            return IntStream.range(0, commands.length)
                    .mapToObj(i -> Entry.command(1, first + i, CommandCodec.encode(commands[i])))
                    .toList();
        }

        List<Outcome> apply(Command... commands) {
            List<Entry> entries = entries(commands);
            List<Outcome> outcomes = new ArrayList<>();
            while (outcomes.size() < entries.size())
                outcomes.addAll(
                        state.apply(entries.subList(outcomes.size(), entries.size()))
                                .orElseThrow());
            return outcomes;
        }

        void begin(int steps) {
            List<Entry> entry = entries(new Command.BulkDelete(RANGE));
            for (int i = 0; i < steps; i++)
                assertEquals(Optional.of(List.of()), state.apply(entry));
        }

        void restart() {
            assertTrue(store.flush());
            store = store.reopened();
            state = new KeyValueMachine(store);
        }

        List<List<Bytes>> rows() {
            List<List<Bytes>> all = new ArrayList<>();
            try (StoreView view = store.view()) {
                for (ColumnFamily family : ColumnFamily.values()) {
                    try (StoreCursor rows = DigestCoverage.rows(view, family)) {
                        for (; rows.isValid(); rows.next())
                            all.add(List.of(rows.key(), rows.value()));
                    }
                }
            }
            return all;
        }

        /** All that a client can read. */
        List<Object> reads() {
            List<Object> all = new ArrayList<>(List.of(state.digest(), state.keyspaces().all()));
            try (KeyValueView view = state.view()) {
                for (long at : new long[] {1, 2, 3, view.revision() - 1, view.revision()}) {
                    try (RangeCursor keys =
                            view.rangeAt(
                                    Keyspaces.DEFAULT,
                                    Bytes.EMPTY,
                                    Bytes.EMPTY,
                                    at,
                                    Selection.ALL)) {
                        all.add(keys.next(Long.MAX_VALUE, Integer.MAX_VALUE));
                    }
                    all.add(view.getAt(Keyspaces.DEFAULT, key(200), at));
                }
                var everything =
                        WatchSelector.allOf(
                                KeySpan.ofRange(Keyspaces.DEFAULT, Bytes.EMPTY, Bytes.EMPTY));
                all.add(
                        Feeds.page(
                                view,
                                everything,
                                ChangeId.first(1),
                                Integer.MAX_VALUE,
                                Integer.MAX_VALUE));
            }
            all.add(state.get(Keyspaces.DEFAULT, key(200)));
            return all;
        }
    }

    private final Member bulk = filled();
    private final Member ordinary = filled();

    private static Bytes key(int number) {
        return Bytes.utf8("%06d".formatted(number));
    }

    private static Keys.Range range(int from, int to) {
        return new Keys.Range(Keyspaces.DEFAULT, key(from), key(to));
    }

    private static Command.Put put(int number, long lease, long ttlNanos) {
        return new Command.Put(
                Keyspaces.DEFAULT, key(number), key(-number), lease, ttlNanos, Previous.LEFT_OUT);
    }

    private static Command putAll(int from, int to, long lease) {
        var puts = IntStream.range(from, to).<Operation>mapToObj(i -> put(i, lease, 0));
        return new Command.Txn(List.of(), puts.toList(), List.of());
    }

    private static Member filled() {
        var member = new Member();
        member.apply(
                new Command.GrantLease(LEASE, MINUTE),
                putAll(0, KEYS, 0),
                putAll(50, 150, LEASE),
                put(300, 0, MINUTE));
        for (int i = 0; i < 20; i++) member.apply(put(200, 0, 0));
        return member;
    }

    private void assertDeletesAlike(Keys.Range range) {
        Command before = put(400, 0, 0);
        Command after = put(200, 0, 0);
        assertEquals(
                ordinary.apply(before, new Command.Delete(range, Previous.LEFT_OUT), after),
                bulk.apply(before, new Command.BulkDelete(range), after));
        assertEquals(ordinary.rows(), bulk.rows());
        assertEquals(ordinary.reads(), bulk.reads());
        assertEquals(ordinary.state.leases(Owner.ANYONE), bulk.state.leases(Owner.ANYONE));
    }

    @Test
    void itLeavesTheRowsOfAnOrdinaryDelete() {
        assertDeletesAlike(range(KEYS, KEYS + 1));
        assertDeletesAlike(range(2, 1));
        assertDeletesAlike(RANGE);
        assertDeletesAlike(new Keys.Range(Keyspaces.DEFAULT, Bytes.EMPTY, Bytes.EMPTY));
        assertDeletesAlike(new Keys.Range(99, Bytes.EMPTY, Bytes.EMPTY));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5, STEPS})
    void nothingShowsBeforeItsEndAndItSurvivesStallsAndRestarts(int steps) {
        bulk.begin(steps);
        assertEquals(ordinary.reads(), bulk.reads());
        bulk.restart();
        assertEquals(ordinary.reads(), bulk.reads());
        bulk.begin(steps);
        bulk.store.stall(true);
        assertEquals(
                Optional.empty(), bulk.state.apply(bulk.entries(new Command.BulkDelete(RANGE))));
        bulk.store.stall(false);
        assertEquals(
                ordinary.apply(new Command.Delete(RANGE, Previous.LEFT_OUT)),
                bulk.apply(new Command.BulkDelete(RANGE)));
        assertEquals(ordinary.rows(), bulk.rows());
    }

    @Test
    void aStateThatWasSavedMeanwhileIsRestoredWithoutATraceOfIt() {
        bulk.begin(STEPS - 1);
        bulk.restart();
        assertTrue(bulk.state.beginEpoch(1, Members.NONE, 0));
        assertTrue(ordinary.state.beginEpoch(1, Members.NONE, 0));
        assertEquals(ordinary.rows(), bulk.rows());
    }

    @Test
    void itTakesMoreThanAnOrdinaryDeleteButNotAnyNumberOfLeasedKeys() {
        int many = Limits.BULK_LEASED_BYTES_MAX / Limits.BULK_LEASED_KEY_BYTES;
        bulk.apply(putAll(KEYS, KEYS + many, LEASE));
        List<List<Bytes>> before = bulk.rows();
        assertEquals(
                List.of(
                        new Outcome.Refused(
                                new Rejection.TooManyBytes(Limits.BULK_LEASED_BYTES_MAX))),
                bulk.apply(new Command.BulkDelete(range(0, KEYS + many))));
        assertEquals(before.size(), bulk.rows().size());
        long revision = bulk.state.revision();
        assertEquals(
                List.of(new Outcome.Deleted(revision + 1, many / 2)),
                bulk.apply(new Command.BulkDelete(range(0, many / 2))));
    }

    @Test
    @Tag("slow")
    void aRangeOfTooManyKeysIsRefusedWhole() {
        for (int from = KEYS; from <= Limits.BULK_KEYS_MAX; from += 10_000)
            bulk.apply(putAll(from, from + 10_000, 0));
        assertRefusedWhole(new Rejection.TooManyKeys(Limits.BULK_KEYS_MAX));
    }

    @Test
    @Tag("slow")
    void aRangeOfTooManyBytesIsRefusedWhole() {
        Bytes mebibyte = Bytes.wrap(new byte[1 << 20]);
        for (int i = 0; i < Limits.BULK_BYTES_MAX >> 20; i++)
            bulk.apply(new Command.Put(Keyspaces.DEFAULT, key(KEYS + i), mebibyte));
        assertRefusedWhole(new Rejection.TooManyBytes(Limits.BULK_BYTES_MAX));
    }

    private void assertRefusedWhole(Rejection why) {
        var before = List.of(bulk.state.digest(), bulk.state.revision());
        var all = new Keys.Range(Keyspaces.DEFAULT, Bytes.EMPTY, Bytes.EMPTY);
        assertEquals(List.of(new Outcome.Refused(why)), bulk.apply(new Command.BulkDelete(all)));
        assertEquals(before, List.of(bulk.state.digest(), bulk.state.revision()));
        assertTrue(bulk.state.get(Keyspaces.DEFAULT, key(0)).isPresent());
    }

    @Test
    void aUserNeedsTheRightToWriteItsRange() {
        bulk.apply(new Command.ChangeAccounts(new AccountChange.Enable("")));
        var allowed =
                new Command.By(
                        Caller.ANONYMOUS,
                        Command.Purpose.DIRECT,
                        new Command.BulkDelete(range(0, 10)));
        assertInstanceOf(Outcome.Deleted.class, bulk.apply(allowed).getFirst());
        bulk.apply(
                new Command.ChangeAccounts(
                        new AccountChange.RevokeRole(
                                User.ANONYMOUS, AccountEditor.UNRESTRICTED_ROLE)));
        int rows = bulk.rows().size();
        assertEquals(
                List.of(new Outcome.Refused(new Rejection.Forbidden(Access.UNAUTHENTICATED))),
                bulk.apply(new Command.BulkDelete(RANGE)));
        assertEquals(rows, bulk.rows().size());
    }
}
