package io.quorate.core.state;

import static io.quorate.core.access.TestAccounts.ANN;
import static io.quorate.core.access.TestAccounts.by;
import static io.quorate.core.access.TestAccounts.give;
import static io.quorate.core.state.TxnGroups.refused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Owner;
import io.quorate.core.access.Right;
import io.quorate.core.access.TestAccounts;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.command.LoadStep;
import io.quorate.core.command.LoadStep.Event;
import io.quorate.core.command.LoadStep.SavedLease;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.TxnId;
import io.quorate.core.command.Usage;
import io.quorate.core.command.Version;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.state.mvcc.Feeds;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.table.LeaseRows;
import io.quorate.core.state.table.LeaseTable;
import io.quorate.core.state.txn.PartState;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Each entry is followed by a restart, and by a comparison of the digest with a scan. */
class KeyspaceLoaderTest {

    private static final long BASE = 100;
    private static final long TTL = 60_000_000_000L;
    private static final long WIDE = LeaseTable.TTL_LEASE_ID_MIN + 5;
    private static final Outcome DONE = new Outcome.Loaded(0);
    private static final Outcome LOADING = refused(new Rejection.KeyspaceLoading());
    private static final LoadStep BEGIN = new LoadStep.Begin();

    private final TxnGroups groups = new TxnGroups(TxnGroups.Hardship.RESTART);
    private final TxnGroups.Group group = groups.b;
    private final KeyValueMachine state = group.state;

    private Command.Load at(long base, LoadStep step) {
        return new Command.Load(group.keyspace, "etcd", base, step);
    }

    private Outcome load(LoadStep step) {
        return group.apply(at(BASE, step));
    }

    private static KeyVersion key(String key, int valueBytes, long lease) {
        return new KeyVersion(
                Bytes.utf8(key), new Version(Bytes.wrap(new byte[valueBytes]), 9, 3, 2, lease));
    }

    private static LoadStep keys(KeyVersion... keys) {
        return new LoadStep.BaseKeys(List.of(keys));
    }

    private static Event put(long revision, int position, String key) {
        return new Event(revision, position, Bytes.utf8(key), Optional.of(Bytes.utf8("v")), 0);
    }

    private static LoadStep events(Event... events) {
        return new LoadStep.Events(List.of(events));
    }

    private static LoadStep leases(long... ids) {
        return new LoadStep.Leases(
                LongStream.of(ids).mapToObj(id -> new SavedLease(id, TTL)).toList());
    }

    private Command.Put put(String key, long lease, long ttlNanos) {
        return new Command.Put(
                group.keyspace, Bytes.utf8(key), Bytes.EMPTY, lease, ttlNanos, Previous.LEFT_OUT);
    }

    private long leaseOf(String key) {
        return state.get(group.keyspace, Bytes.utf8(key)).orElseThrow().lease();
    }

    @Test
    void aLoadedLeaseKeepsItsOwnerAndATimeToLiveIsSavedWithWhatIsLeft() {
        var held = new SavedLease(7, TTL, 3, false);
        load(BEGIN);
        load(keys(key("k", 1, WIDE)));
        load(new LoadStep.Leases(List.of(held, new SavedLease(WIDE, TTL, 4, true))));
        load(new LoadStep.Finish(BASE));
        group.apply(new Command.ExpireLeases(TTL / 4));

        assertEquals(List.of(7L), state.leases(new Owner(3, false)));
        assertTrue(state.hasRunningTimesToLive());
        try (KeyValueView view = state.view()) {
            assertEquals(
                    List.of(held, new SavedLease(WIDE, TTL - TTL / 4, 4, true)),
                    LeaseRows.saved(view.store(), group.keyspace));
        }
    }

    private static void assertUnfit(String why, Outcome outcome) {
        Rejection rejection = assertInstanceOf(Outcome.Refused.class, outcome).rejection();
        String message = assertInstanceOf(Rejection.LoadRefused.class, rejection).why();
        assertTrue(message.contains(why), message);
    }

    private List<ChangeId> changes() {
        try (KeyValueView view = state.view()) {
            var all = WatchSelector.allOf(KeySpan.ofKeyspace(group.keyspace));
            return Feeds.page(view, all, ChangeId.first(view.compactedRevision()), 1 << 20, 100)
                    .events()
                    .stream()
                    .map(KeyEvent::change)
                    .toList();
        }
    }

    @Test
    void onlyAnEmptyKeyspaceWithItsOwnGroupBegins() {
        assertUnfit(
                "group 1",
                groups.a.apply(new Command.Load(Keyspaces.DEFAULT, "etcd", BASE, BEGIN)));
        assertUnfit("is not loading", load(keys()));
        group.apply(group.put("k", "v"));
        assertUnfit("it has keys", load(BEGIN));
        group.apply(new Command.Delete(group.keyspace, Bytes.utf8("k")));
        group.apply(new Command.GrantLease(7, TTL));
        assertUnfit("it has leases", load(BEGIN));
        group.apply(new Command.RevokeLease(7));
        assertUnfit("is at revision 2", group.apply(at(1, BEGIN)));
        assertEquals(DONE, group.apply(at(2, BEGIN)));
        groups.c.apply(TxnGroups.txn(groups.c.writes("1"), group.writes("1")));
        assertUnfit(
                "takes part in a transaction",
                groups.c.apply(new Command.Load(groups.c.keyspace, "etcd", BASE, BEGIN)));
    }

    @Test
    void aStepThatDoesNotFitTheProgressIsRefused() {
        load(BEGIN);
        assertUnfit(
                "another source",
                group.apply(new Command.Load(group.keyspace, "file", BASE, BEGIN)));
        assertUnfit("base revision 100", group.apply(at(BASE + 1, keys())));
        assertEquals(new Outcome.Loaded(1), load(events(put(105, 0, "a"), put(105, 1, "a"))));
        assertUnfit("changes a key twice", load(events(put(105, 1, "a"))));
        assertUnfit(
                "deletes a key",
                load(events(new Event(106, 0, Bytes.utf8("b"), Optional.empty(), 0))));
        for (LoadStep late : List.of(BEGIN, keys(), new LoadStep.Finish(104)))
            assertUnfit("reached revision 105", load(late));
    }

    @Test
    void aLoadingKeyspaceRefusesAllElse() {
        long client =
                ((Outcome.Registered)
                                group.apply(
                                        new Command.RegisterClient(TTL, Command.Order.BY_SEQUENCE)))
                        .client();
        load(BEGIN);
        load(keys(key("k", 1, 7)));
        load(leases(7));
        for (Command command :
                List.of(
                        group.put("k", "v"),
                        new Command.Once(client, 1, 1, CommandCodec.encode(group.put("k", "v"))),
                        TxnGroups.txn(group.writes("1")),
                        new Command.BulkDelete(group.range("a", "z")),
                        new Command.GrantLease(8, TTL),
                        new Command.KeepAliveLease(7),
                        new Command.RevokeLease(7),
                        new Command.Compact(1),
                        new Command.CompactOlder(1),
                        new Command.SkipRevisions(500)))
            assertEquals(LOADING, group.apply(command), command::toString);
        TxnId id =
                ((Outcome.Begun)
                                groups.a.apply(
                                        TxnGroups.txn(groups.a.writes("1"), group.writes("1"))))
                        .id();
        group.apply(new Command.Prepare(id, Caller.ANONYMOUS, group.writes("1"), List.of()));
        assertEquals(Optional.of(new PartState.Refused(LOADING)), state.txns().part(id));
    }

    @Test
    void aLoadingKeyspaceCanBeDeleted() {
        load(BEGIN);
        group.apply(new Command.DeleteKeyspace(group.keyspace));
        assertEquals(0, state.revision());
        assertEquals(refused(new Rejection.UnknownKeyspace(group.keyspace)), load(keys()));
    }

    @Test
    void theFinishJumpsOnceAndKeepsTheEventsOfARevisionInSeveralEntries() {
        load(BEGIN);
        load(events(put(101, 0, "a")));
        assertEquals(new Outcome.Loaded(2), load(events(put(101, 0, "a"), put(101, 1, "b"))));
        for (int attempt = 0; attempt < 2; attempt++)
            assertEquals(DONE, load(new LoadStep.Finish(110)));
        long first = 110 + 3 * KeyspaceLoader.JUMP;
        assertEquals(first, state.revision());
        assertEquals(BASE + 1, state.compactedRevision());
        assertEquals(111, state.jumps().watchableFrom(111));
        assertEquals(first, state.jumps().watchableFrom(112));
        assertEquals(List.of(new ChangeId(101, 0), new ChangeId(101, 1)), changes());
        assertUnfit("is not loading", load(new LoadStep.Finish(111)));
        assertEquals(new Outcome.Put(first + 1), group.apply(group.put("a", "new")));
    }

    @Test
    void aLoadOutlivesARestartAPromotionAndARestore() {
        group.apply(at(0, BEGIN));
        group.apply(at(0, events(put(1, 0, "a"))));
        assertTrue(UnfinishedDeletion.remove(group.store));
        var west = List.of(new NodeId("w1"));
        group.apply(
                Members.withoutAddresses(west, List.of())
                        .inEpoch(1)
                        .entry(1, state.applied().index() + 1));
        assertTrue(state.beginEpoch(0, Members.NONE, 0));
        long restored = state.revision();
        group.apply(at(0, events(put(2, 0, "a"))));
        assertEquals(DONE, group.apply(at(0, new LoadStep.Finish(2))));
        assertTrue(state.revision() > restored);
        assertEquals(2, state.jumps().readableFrom(2));
        assertEquals(List.of(ChangeId.first(1), ChangeId.first(2)), changes());
    }

    @Test
    void limitsApplyAndCanBeRaisedWithoutARevision() {
        load(BEGIN);
        group.apply(limitedTo(1));
        assertEquals(refused(new Rejection.ValueTooLarge(10)), load(keys(key("a", 11, 0))));
        assertEquals(new Outcome.Loaded(1), load(keys(key("a", 1, 0), key("b", 1, 0))));
        var full = refused(new Rejection.KeyspaceFull("b", new KeyspaceLimits(1, 0, 10)));
        assertEquals(full, load(keys(key("b", 1, 0))));
        assertEquals(full, load(events(put(101, 0, "b"))));
        group.apply(limitedTo(2));
        assertEquals(new Outcome.Loaded(1), load(events(put(101, 0, "b"))));
        assertEquals(0, state.revision());
    }

    private Command limitedTo(long keys) {
        return new Command.AlterKeyspace(
                group.keyspace,
                new KeyspaceLimits.Alteration(
                        OptionalLong.of(keys), OptionalLong.empty(), OptionalLong.of(10)));
    }

    @Test
    void aStepEndsAfterItHasReplacedEnoughBytes() {
        load(BEGIN);
        for (String key : List.of("a", "b", "c")) load(keys(key(key, 1 << 20, 0)));
        assertEquals(
                new Outcome.Loaded(2), load(keys(key("a", 0, 0), key("b", 0, 0), key("c", 0, 0))));
    }

    @Test
    void leasesRestUntilTheFinishAndThenHaveTheirFullTime() {
        load(BEGIN);
        load(keys(key("a", 1, 7), key("b", 1, Long.MAX_VALUE)));
        load(leases(7));
        assertUnfit("lease " + Long.MAX_VALUE, load(new LoadStep.Finish(BASE)));
        load(leases(Long.MAX_VALUE));
        assertEquals(OptionalLong.empty(), state.nextDeadline());
        group.apply(new Command.ExpireLeases(5 * TTL));
        assertEquals(DONE, load(new LoadStep.Finish(BASE)));
        assertEquals(OptionalLong.of(6 * TTL), state.nextDeadline());
        assertEquals(2, state.leases(Owner.ANYONE).size());
        group.apply(new Command.ExpireLeases(6 * TTL));
        assertEquals(Usage.NONE, state.keyspaces().all().getLast().usage());
    }

    @Test
    void aLoadedLeaseWithAHighIdIsAnOrdinaryOne() {
        load(BEGIN);
        load(keys(key("a", 1, WIDE)));
        long taken = LeaseTable.ttlLeaseId(state.applied().index() + 3, 0);
        load(leases(WIDE, taken, taken + 1));
        load(new LoadStep.Finish(BASE));
        group.apply(put("own", 0, TTL));
        assertEquals(taken + 2, leaseOf("own"));
        assertEquals(
                refused(new Rejection.UnknownLease(taken + 2)),
                group.apply(put("x", taken + 2, 0)));

        group.apply(put("a", 0, 0));
        group.apply(put("b", WIDE, 0));
        group.apply(put("c", WIDE, 0));
        assertEquals(
                new Outcome.Leased(WIDE, TTL, TTL), group.apply(new Command.KeepAliveLease(WIDE)));
        assertEquals(
                new Outcome.Deleted(state.revision() + 1, 2),
                group.apply(new Command.RevokeLease(WIDE)));
        assertEquals(List.of(taken, taken + 1, taken + 2), state.leases(Owner.ANYONE));
    }

    @Test
    void aKeysOwnLeaseMayTakeTheIdOfOneThatEndedInTheSameBatch() {
        load(BEGIN);
        long id = LeaseTable.ttlLeaseId(state.applied().index() + 6, 0);
        load(keys(key("a", 1, id)));
        load(leases(id));
        load(new LoadStep.Finish(BASE));
        List<Entry> batch = new ArrayList<>();
        for (Command command :
                List.of(
                        put("b", id, 0),
                        new Command.RevokeLease(id),
                        put("own", 0, TTL),
                        new Command.ExpireLeases(TTL)))
            batch.add(
                    Entry.command(
                            1,
                            state.applied().index() + batch.size() + 1,
                            CommandCodec.encode(command)));
        assertEquals(batch.size(), state.apply(batch).orElseThrow().size());
        assertEquals(Optional.empty(), group.get("own"));
    }

    @Test
    void aStepNeedsItsRightsWhenItIsApplied() {
        groups.change(TestAccounts.SET_UP.toArray(AccountChange[]::new));
        for (Right right : List.of(Right.READ, Right.WRITE, Right.OPERATE)) {
            groups.copyRights(group);
            assertEquals(
                    refused(new Rejection.Forbidden(Access.DENIED)),
                    group.apply(by(ANN, at(BASE, BEGIN))));
            groups.change(give("ann", Grant.of(right)));
        }
        groups.copyRights(group);
        assertEquals(DONE, group.apply(by(ANN, at(BASE, BEGIN))));
    }

    private static LoadStep keyWith(long mod, long create, long version, long lease) {
        return keys(
                new KeyVersion(
                        Bytes.utf8("k"), new Version(Bytes.EMPTY, mod, create, version, lease)));
    }

    static Stream<LoadStep> invalidSteps() {
        return Stream.of(
                keyWith(BASE + 1, 1, 1, 0),
                keyWith(1, 2, 1, 0),
                keyWith(1, 0, 1, 0),
                keyWith(1, 1, -1, 0),
                keyWith(1, 1, Long.MAX_VALUE, 0),
                keyWith(1, 1, 1, -1),
                keys(key("", 1, 0)),
                keys(key("k", Limits.VALUE_BYTES_MAX + 1, 0)),
                events(put(BASE, 1, "k")),
                events(put(Long.MAX_VALUE, 0, "k")),
                events(put(101, -1, "k")),
                events(put(101, Integer.MAX_VALUE, "k")),
                events(put(101, 0, "")),
                events(put(101, 0, "a"), put(101, 0, "b")),
                leases(0),
                leases(-1),
                new LoadStep.Leases(List.of(new SavedLease(1, 0))),
                new LoadStep.Finish(BASE - 1),
                new LoadStep.Finish(Long.MAX_VALUE));
    }

    @Test
    void invalidNumbersAndSizesAreNotProposed() {
        invalidSteps().forEach(step -> assertTrue(Limits.whyInvalid(at(BASE, step)).isPresent()));
        for (String source : List.of("x".repeat(201), "a\nb"))
            assertTrue(Limits.whyInvalid(new Command.Load(2, source, BASE, BEGIN)).isPresent());
    }
}
