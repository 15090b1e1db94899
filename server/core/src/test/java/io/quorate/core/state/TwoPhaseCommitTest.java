package io.quorate.core.state;

import static io.quorate.core.access.TestAccounts.ANN;
import static io.quorate.core.access.TestAccounts.BOB;
import static io.quorate.core.access.TestAccounts.SET_UP;
import static io.quorate.core.access.TestAccounts.by;
import static io.quorate.core.access.TestAccounts.give;
import static io.quorate.core.access.TestAccounts.range;
import static io.quorate.core.access.TestAccounts.take;
import static io.quorate.core.state.TxnGroups.absent;
import static io.quorate.core.state.TxnGroups.exists;
import static io.quorate.core.state.TxnGroups.read;
import static io.quorate.core.state.TxnGroups.refused;
import static io.quorate.core.state.TxnGroups.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Right;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Decision;
import io.quorate.core.command.Fence;
import io.quorate.core.command.Keys;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.OpenTxns;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.TxnId;
import io.quorate.core.command.TxnPart;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.txn.PartState;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/** The entries of two-phase commit, in the orders that networks and leader changes make of them. */
@ParameterizedClass
@EnumSource(TxnGroups.Hardship.class)
final class TwoPhaseCommitTest {

    private static final long SECOND = 1_000_000_000;
    private static final Outcome LOCKED = refused(new Rejection.KeyLocked());
    private static final Decision ABORT =
            new Decision.Abort(refused(new Rejection.TxnTimedOut(new GroupId(2))));

    private final TxnGroups groups;
    private final TxnGroups.Group a;
    private final TxnGroups.Group b;
    private long lastNumber;

    TwoPhaseCommitTest(TxnGroups.Hardship hardship) {
        groups = new TxnGroups(hardship);
        a = groups.a;
        b = groups.b;
    }

    private TxnId begin(Command command) {
        return assertInstanceOf(Outcome.Begun.class, a.apply(command)).id();
    }

    private Command.Prepare prepare(TxnPart part) {
        return new Command.Prepare(
                new TxnId(a.id, ++lastNumber), Caller.ANONYMOUS, part, List.of(a.id));
    }

    /** Group b votes yes. */
    private Command.Prepare prepared(TxnPart part) {
        Command.Prepare prepare = prepare(part);
        assertInstanceOf(PartState.Prepared.class, vote(prepare));
        return prepare;
    }

    private PartState vote(Command.Prepare prepare) {
        b.apply(prepare);
        return b.state.txns().part(prepare.id()).orElseThrow();
    }

    private void finish(Command.Prepare prepare) {
        b.apply(new Command.Finish(prepare.id()));
    }

    private void release(long through, Long... open) {
        b.apply(new Command.Release(a.id, new OpenTxns(through, new TreeSet<>(List.of(open)))));
    }

    private static void assertDone(Outcome outcome) {
        assertFalse(outcome instanceof Outcome.Refused, outcome::toString);
    }

    @Test
    void aVoteChangesNoKeyAndNoRevisionUntilItsPartIsFinished() {
        long revision = b.state.revision();
        Command.Prepare prepare = prepared(b.writes("1"));
        assertEquals(List.of(Optional.empty(), revision), List.of(b.get("k"), b.state.revision()));

        finish(prepare);
        assertEquals(
                List.of(Optional.of("1"), revision + 1), List.of(b.get("k"), b.state.revision()));
        assertDone(b.apply(b.put("k", "2")));
    }

    @Test
    void theFirstDecisionCounts() {
        TxnId aborted = begin(txn(a.writes("1"), b.writes("1")));
        a.apply(new Command.Decide(aborted, ABORT));
        a.apply(new Command.Decide(aborted, Decision.COMMIT));
        assertEquals(Optional.empty(), a.get("k"));
        assertTrue(a.state.txns().hasClosed(aborted));

        TxnId committed = begin(txn(a.writes("2"), b.writes("2")));
        a.apply(new Command.Decide(committed, Decision.COMMIT));
        a.apply(new Command.Decide(committed, ABORT));
        assertEquals(Optional.of("2"), a.get("k"));
        assertFalse(a.state.txns().hasClosed(committed));
    }

    @Test
    void aPrepareThatItsAbortHasOvertakenLocksNothing() {
        Command.Prepare prepare = prepare(b.writes("1"));
        release(1);
        b.apply(prepare);
        assertTrue(b.state.txns().isIdle());
    }

    @Test
    void copiesOfAllStepsChangeNothing() {
        Command.Prepare prepare = prepared(b.writes("1"));
        finish(prepare);
        b.apply(b.put("k", "later"));
        for (int round = 0; round < 2; round++) {
            b.apply(prepare);
            finish(prepare);
            assertEquals(Optional.of("later"), b.get("k"));
            assertFalse(b.state.txns().hasLocks());
            release(1);
        }
    }

    @Test
    void anOlderReleaseReopensNothingAndKeepsWhatIsOpen() {
        Command.Prepare closed = prepared(b.writes("1"));
        Command.Prepare open = prepared(b.part(b.put("other", "1")));
        release(2, 2L);
        release(1, 1L);
        b.apply(closed);
        assertEquals(Set.of(open.id()), b.state.txns().parts().keySet());
    }

    @Test
    void everyKindOfWriteMeetsALock() {
        b.apply(b.put("k", "old"));
        prepared(b.writes("1"));
        var fence = new Fence(b.keyspace, Bytes.utf8("k"), 1);
        for (Command write :
                List.of(
                        b.put("k", "2"),
                        new Command.Delete(b.range("a", "z"), Previous.LEFT_OUT),
                        new Command.BulkDelete(b.range("a", "z")),
                        b.when(exists(b.key("k")), b.put("other", "1")).txn(),
                        new Command.Txn(
                                List.of(), List.of(), List.of(b.part(read(b.key("k"))).txn())),
                        new Command.Fenced(fence, b.put("other", "1")),
                        new Command.DeleteKeyspace(b.keyspace),
                        txn(b.writes("2"), groups.c.writes("2")),
                        prepare(b.part(read(b.key("k")))))) {
            assertEquals(LOCKED, b.apply(write), write::toString);
        }
        assertEquals(1, b.state.txns().parts().size());
        assertDone(b.apply(b.put("other", "1")));
    }

    @Test
    void readersShareALockThatKeepsPhantomsOutOfAnEmptyRange() {
        prepared(b.when(absent(b.range("a", "m"))));
        prepared(b.part(read(b.range("a", "m"))));

        assertEquals(LOCKED, b.apply(b.put("k", "1")));
        assertFalse(b.state.txns().blocksRead(KeySpan.of(b.key("k"))));
        assertDone(b.apply(b.put("m", "1")));
    }

    @Test
    void aFailedCompareIsANoThatStaysAndLocksNothing() {
        Command.Prepare prepare = prepare(b.when(exists(b.key("k")), b.put("k", "1")));
        var no = new PartState.Refused(new Outcome.Unmet(b.id, 0, b.state.revision()));
        assertEquals(no, vote(prepare));
        assertDone(b.apply(b.put("k", "now")));
        assertEquals(no, vote(prepare));
    }

    private void limit(long keys, long valueBytes) {
        assertDone(
                b.apply(
                        new Command.AlterKeyspace(
                                b.keyspace,
                                new KeyspaceLimits.Alteration(
                                        OptionalLong.of(keys),
                                        OptionalLong.empty(),
                                        OptionalLong.of(valueBytes)))));
    }

    @Test
    void aVoteReservesItsQuotaUntilItEnds() {
        limit(1, 0);
        prepared(b.writes("1"));
        assertInstanceOf(Outcome.Refused.class, b.apply(b.put("other", "1")));
        assertInstanceOf(PartState.Refused.class, vote(prepare(b.part(b.put("other", "1")))));

        release(2);
        assertDone(b.apply(b.put("other", "1")));
    }

    @Test
    void aLimitThatIsLoweredAfterTheVoteDoesNotStopThePart() {
        Command.Prepare prepare = prepared(b.part(b.put("k", "long"), b.put("other", "long")));
        limit(1, 1);
        finish(prepare);
        assertEquals(Optional.of("long"), b.get("other"));
    }

    private long leased(String key) {
        long lease = ((Outcome.Leased) b.apply(new Command.GrantLease(0, SECOND))).lease();
        assertDone(
                b.apply(
                        new Command.Put(
                                b.keyspace,
                                Bytes.utf8(key),
                                Bytes.utf8("held"),
                                lease,
                                Previous.LEFT_OUT)));
        return lease;
    }

    @Test
    void aComparedKeyOutlivesItsLeaseAndGetsNoNewLock() {
        long lease = leased("lock");
        leased("other");
        Command.Prepare fenced = prepared(b.when(exists(b.key("lock")), b.put("k", "1")));
        assertEquals(LOCKED, b.apply(new Command.RevokeLease(lease)));

        b.apply(new Command.ExpireLeases(2 * SECOND));
        assertEquals(
                List.of(Optional.of("held"), Optional.empty()),
                List.of(b.get("lock"), b.get("other")));
        assertEquals(
                refused(new Rejection.UnknownLease(lease)),
                b.apply(new Command.KeepAliveLease(lease)));
        assertEquals(LOCKED, b.apply(prepare(b.when(exists(b.key("lock"))))));

        finish(fenced);
        b.apply(new Command.ExpireLeases(3 * SECOND));
        assertEquals(Optional.empty(), b.get("lock"));
    }

    @Test
    void aGroupEndsOnlyWhenNobodyNeedsItsVote() {
        finish(prepared(b.writes("1")));
        assertEquals(LOCKED, b.apply(new Command.DeleteKeyspace(b.keyspace)));
        release(1);
        assertDone(b.apply(new Command.DeleteKeyspace(b.keyspace)));
        assertEquals(
                new PartState.Refused(refused(new Rejection.UnknownKeyspace(b.keyspace))),
                vote(prepare(b.writes("2"))));
    }

    @Test
    void aPartWithAnEmptyRangeCommitsAfterItsKeyspaceIsDeleted() {
        int near = ((Outcome.OfKeyspace) a.apply(UsersFixture.create("near"))).keyspace().id();
        var empty = new Keys.Range(near, Bytes.utf8("a"), Bytes.utf8("a"));
        TxnId id = begin(txn(a.part(read(empty), a.put("k", "1")), b.writes("1")));
        assertDone(a.apply(new Command.DeleteKeyspace(near)));

        a.apply(new Command.Decide(id, Decision.COMMIT));
        assertEquals(Optional.of("1"), a.get("k"));
    }

    private static long client(TxnGroups.Group group, Caller owner) {
        return ((Outcome.Registered)
                        group.apply(
                                by(
                                        owner,
                                        new Command.RegisterClient(
                                                60 * SECOND, Command.Order.BY_SEQUENCE))))
                .client();
    }

    private static Command numbered(Caller caller, long client, Command.Write write) {
        return by(caller, new Command.Once(client, 1, 1, CommandCodec.encode(write)));
    }

    @Test
    void aRepeatJoinsItsOpenTransactionAndThenGetsItsResponse() {
        Command once =
                numbered(
                        Caller.ANONYMOUS,
                        client(a, Caller.ANONYMOUS),
                        txn(a.writes("1"), b.writes("1")));
        TxnId id = begin(once);
        assertEquals(id, begin(once));

        var response =
                new Outcome.Committed(
                        List.of(7L, 8L), List.of(new Outcome.Put(7), new Outcome.Put(8)));
        a.apply(new Command.Decide(id, Decision.COMMIT));
        a.apply(new Command.Close(id, Optional.of(response)));
        assertEquals(response, a.apply(once));
        assertTrue(a.state.txns().isIdle());
    }

    @Test
    void aNumberedWriteThatMetALockIsDoneWhenItComesAgain() {
        Command once = numbered(Caller.ANONYMOUS, client(b, Caller.ANONYMOUS), b.put("k", "2"));
        Command.Prepare prepare = prepared(b.writes("1"));
        assertEquals(LOCKED, b.apply(once));
        finish(prepare);
        b.apply(once);
        assertEquals(Optional.of("2"), b.get("k"));
    }

    @Test
    void eachGroupJudgesTheRightsForItsPartAndARepeatShowsNothingWithoutThem() {
        groups.change(SET_UP.toArray(AccountChange[]::new));
        Grant inA = range(Right.WRITE, a.keyspace, "", "");
        groups.change(give("ann", inA, range(Right.WRITE, b.keyspace, "", "m")));
        groups.copyRights(b);
        Outcome denied = refused(new Rejection.Forbidden(Access.DENIED));
        assertEquals(
                new PartState.Refused(denied),
                vote(
                        new Command.Prepare(
                                new TxnId(a.id, 9), ANN, b.part(b.put("x", "1")), List.of())));
        assertEquals(denied, a.apply(by(BOB, txn(a.writes("1"), b.writes("1")))));

        Command once = numbered(ANN, client(a, ANN), txn(a.writes("1"), b.writes("1")));
        begin(once);
        groups.change(take("ann", inA));
        assertEquals(LOCKED, a.apply(once));
    }

    @Test
    void twoGroupsHaveEqualChecksumsWhenBothHaveFinished() {
        TxnId id = begin(txn(a.writes("1"), b.writes("1")));
        Command.Prepare prepare = prepared(b.writes("1"));
        a.apply(new Command.Decide(id, Decision.COMMIT));
        assertEquals(Map.of(), b.state.txns().checksums());

        finish(prepare);
        assertEquals(
                Map.of(a.id, a.state.txns().checksums().get(b.id)), b.state.txns().checksums());
    }

    @Test
    void aSoleSurvivorHasClosedWhatItLostAlsoIfItLostTheVersion() {
        var alone = Members.withoutAddresses(List.of(new NodeId("n1")), List.of());
        var survivor =
                new Members(alone.phase(), alone.members(), List.of(new NodeId("n2")), 0, 0, 0);
        Entry membership = survivor.entry(1, 1);
        var state = new KeyValueMachine(new MemoryStore());
        state.apply(
                List.of(
                        membership,
                        Entry.command(
                                1,
                                2,
                                CommandCodec.encode(
                                        new Command.RaiseVersion(ClusterVersion.NEWEST)))));
        assertTrue(state.txns().hasClosed(new TxnId(GroupId.FIRST, 1_000_000)));
    }

    @Test
    void aRestoreDropsOpenPartsWithTheirLocks() {
        prepared(b.writes("1"));
        assertTrue(b.state.beginEpoch(7, Members.NONE, 0));
        assertTrue(b.state.txns().isIdle());
        assertDone(b.apply(b.put("k", "2")));
    }
}
