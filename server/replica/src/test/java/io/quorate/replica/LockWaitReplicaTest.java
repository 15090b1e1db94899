package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Caller;
import io.quorate.core.access.TestAccounts;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.OpenTxns;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Query;
import io.quorate.core.command.TxnId;
import io.quorate.core.command.TxnPart;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.GroupId;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftEngine;
import io.quorate.core.state.TxnGroups;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** How the reads and writes of a group wait for the locks of transactions across groups. */
final class LockWaitReplicaTest {

    private static final GroupId COORDINATOR = new GroupId(7);
    private static final Optional<Failure> LOCKED = Optional.of(new Failure.KeyLocked());
    private static final Keys KEY = new Keys.One(Keyspaces.DEFAULT, Bytes.utf8("k"));

    private final ReplicaCluster cluster = newCluster();
    private long lastNumber;

    LockWaitReplicaTest() {
        cluster.upgradeVersion();
        cluster.putUntilDone("k", "old");
    }

    private static ReplicaCluster newCluster() {
        return new ReplicaCluster(
                3,
                ReplicaLimits.defaults(),
                (self, recovered) ->
                        new RaftEngine(
                                RaftConfig.defaults(),
                                self,
                                recovered,
                                new SplittableRandom(self.hashCode()),
                                EngineValues.memory()));
    }

    private static Command.Put put(String key, String value) {
        return new Command.Put(Keyspaces.DEFAULT, Bytes.utf8(key), Bytes.utf8(value));
    }

    private Command.Prepare prepare(Operation operation) {
        var part =
                new TxnPart(
                        GroupId.FIRST, new Command.Txn(List.of(), List.of(operation), List.of()));
        return new Command.Prepare(
                new TxnId(COORDINATOR, ++lastNumber), Caller.ANONYMOUS, part, List.of());
    }

    private Command.Finish lock(Operation operation) {
        Command.Prepare prepare = prepare(operation);
        assertEquals(Optional.of(new Outcome.Nothing()), cluster.write(prepare).outcome());
        cluster.settle();
        return new Command.Finish(prepare.id());
    }

    private RecordedWrite submit(Command command, RecordedWrite record) {
        cluster.leader().post(new ReplicaInput.Write(CommandCodec.encode(command), record));
        return record;
    }

    private RecordedWrite submit(Command command) {
        return submit(command, new RecordedWrite());
    }

    private ReplicaMember follower() {
        ReplicaMember leader = cluster.leader();
        return cluster.members().stream()
                .filter(member -> member != leader)
                .findFirst()
                .orElseThrow();
    }

    private static RecordedRead read(ReplicaMember member, ReplicaInput.ReadLevel level) {
        var read = new RecordedRead("k");
        member.post(new ReplicaInput.Read(level, read));
        return read;
    }

    @Test
    void aWriteWaitsForItsKeyAndTheLaterWritesOfItsStreamWaitWithIt() {
        Command.Finish finish = lock(put("k", "txn"));
        RecordedWrite first = submit(put("k", "first"));
        RecordedWrite second = submit(put("free", "second"), new RecordedWrite().after(first));
        RecordedWrite other = submit(put("free", "other"));
        cluster.run(100);
        assertEquals(
                List.of(false, false, true),
                List.of(first.isComplete(), second.isComplete(), other.isDone()));

        cluster.write(finish);
        cluster.run(10);
        assertEquals(
                List.of(Optional.of("first"), Optional.of("second")),
                List.of(cluster.leader().get("k"), cluster.leader().get("free")));
    }

    @Test
    void theRepeatOfATransactionDoesNotWaitForItsOwnLocks() {
        var register = new Command.RegisterClient(60_000_000_000L, Command.Order.ANY);
        long client =
                ((Outcome.Registered) cluster.write(register).outcome().orElseThrow()).client();
        TxnPart own = prepare(put("k", "txn")).part();
        Bytes txn =
                CommandCodec.encode(
                        new Command.MultiTxn(List.of(own, new TxnPart(COORDINATOR, own.txn()))));
        var once = new Command.Once(client, 1, 1, txn);
        var begun = Optional.of(new Outcome.Begun(new TxnId(GroupId.FIRST, 1)));
        assertEquals(begun, cluster.write(once).outcome());

        RecordedWrite repeat = submit(once);
        RecordedWrite next = submit(new Command.Once(client, 2, 1, txn));
        cluster.run(1_000);
        assertEquals(begun, repeat.outcome());
        assertEquals(LOCKED, next.failure());
    }

    @Test
    void waitsEndWithTheirReasonAndEventualReadsDoNotWait() {
        lock(put("k", "txn"));
        RecordedWrite write = submit(put("k", "late"));
        RecordedRead linearizable = read(follower(), ReplicaInput.ReadLevel.LINEARIZABLE);
        RecordedRead eventual = read(follower(), ReplicaInput.ReadLevel.EVENTUAL);
        cluster.run(1_000);
        assertEquals(
                List.of(LOCKED, LOCKED, Optional.of("old")),
                List.of(write.failure(), linearizable.failure(), eventual.value()));
    }

    @Test
    void aLinearizableReadGetsItsTurnBetweenTwoTransactions() {
        Command.Finish finish = lock(put("k", "first"));
        RecordedRead read = read(follower(), ReplicaInput.ReadLevel.LINEARIZABLE);
        cluster.run(100);
        assertFalse(read.isComplete());

        submit(prepare(put("k", "second")));
        submit(finish);
        cluster.run(100);
        assertEquals(Optional.of("first"), read.value());
    }

    @Test
    void newSharedLocksWaitBehindAWriteAndBehindARevoke() {
        long lease =
                ((Outcome.Leased)
                                cluster.write(new Command.GrantLease(0, 60_000_000_000L))
                                        .outcome()
                                        .orElseThrow())
                        .lease();
        var leased =
                new Command.Put(
                        Keyspaces.DEFAULT,
                        Bytes.utf8("k"),
                        Bytes.utf8("held"),
                        lease,
                        Previous.LEFT_OUT);
        for (Command write : List.of(leased, new Command.RevokeLease(lease))) {
            Command.Finish finish = lock(TxnGroups.read(KEY));
            RecordedWrite waiting = submit(write);
            Command.Prepare next = prepare(TxnGroups.read(KEY));
            submit(next);
            cluster.run(50);
            cluster.write(finish);
            cluster.run(50);
            assertFalse(waiting.outcome().orElseThrow() instanceof Outcome.Refused);
            cluster.write(new Command.Finish(next.id()));
        }
        assertEquals(Optional.empty(), cluster.leader().get("k"));
    }

    /** The read ends at the first key, but its lock covers the leased key too. */
    @Test
    void aLeaseEndsWhileOverlappingTransactionsReadTheFirstKeyOfItsRange() {
        for (String key : List.of("w/1", "w/2")) cluster.putUntilDone(key, "up");
        assertTrue(cluster.write(new Command.GrantLease(7, 500_000_000)).isDone());
        var leased =
                new Command.Put(
                        Keyspaces.DEFAULT,
                        Bytes.utf8("w/3"),
                        Bytes.utf8("up"),
                        7,
                        Previous.LEFT_OUT);
        assertTrue(cluster.write(leased).isDone());
        var workers = new Keys.Range(Keyspaces.DEFAULT, Bytes.utf8("w/"), Bytes.utf8("w0"));
        var first = new Query(workers, 1, Query.Content.VALUES);

        Command.Finish held = lock(first);
        for (int i = 0; i < 20; i++) {
            Command.Prepare next = prepare(first);
            submit(next);
            cluster.run(50);
            cluster.write(held);
            cluster.run(50);
            held = new Command.Finish(next.id());
        }
        assertEquals(Optional.empty(), cluster.leader().get("w/3"));
        cluster.write(lock(first));
    }

    @Test
    void anOverloadedLeaderStillTakesTheStepsThatFreeLocks() {
        Command.Finish finish = lock(put("k", "txn"));
        cluster.members().forEach(member -> member.stallStore(true));
        for (int i = 0; i <= ReplicaLimits.defaults().parkedEntriesMax(); i++)
            submit(put("free", "1"));
        cluster.run(100);
        RecordedWrite refused = submit(put("free", "2"));
        RecordedWrite step = submit(finish);
        cluster.run(10);
        assertInstanceOf(Failure.Overloaded.class, refused.failure().orElseThrow());

        cluster.members().forEach(member -> member.stallStore(false));
        cluster.runUntil("the step", step::isComplete);
        assertEquals(Optional.of("txn"), cluster.leader().get("k"));
    }

    @Test
    void aFullDiskTakesTheStepsThatADeletionOfAKeyspaceWaitsFor() {
        Command.Finish finish = lock(put("k", "txn"));
        cluster.leader().liveStore().leaveFree(2 << 20);
        cluster.members().forEach(member -> member.post(new ReplicaInput.JournalSpace(false)));
        assertEquals(Optional.of(new Failure.NoSpace()), cluster.write(finish).failure());
        assertTrue(cluster.write(new Command.Release(COORDINATOR, OpenTxns.NONE)).isDone());
    }

    @Test
    void aGroupWhoseVersionHasNotRisenLogsNoStep() {
        ReplicaCluster older = newCluster();
        older.putUntilDone("k", "old");
        long last = older.leader().status().engine().lastIndex();
        assertTrue(older.write(prepare(put("k", "txn"))).failure().isPresent());
        assertEquals(last, older.leader().status().engine().lastIndex());
    }

    /** Apply refuses the part, so its keys must not count as locked on its way there. */
    @Test
    void aTransactionThatTheRightsDenyHoldsNoWriteUp() {
        for (AccountChange change : TestAccounts.SET_UP)
            assertTrue(cluster.write(new Command.ChangeAccounts(change)).isDone());
        cluster.settle();

        RecordedWrite denied = submit(prepare(put("k", "txn")));
        RecordedWrite ofRoot = submit(TestAccounts.by(TestAccounts.ROOT, put("k", "root")));
        cluster.runUntil("the part is applied", denied::isDone);

        assertTrue(ofRoot.isDone());
    }

    @Test
    void aWriteThatSharedLocksHaveOutlastedKeepsItsPlaceForAWhile() {
        for (boolean comesAgain : new boolean[] {true, false}) {
            Command.Finish finish = lock(TxnGroups.read(KEY));
            RecordedWrite first = submit(put("k", "v"));
            cluster.run(300);
            assertEquals(LOCKED, first.failure());
            RecordedWrite sharer = submit(prepare(TxnGroups.read(KEY)));
            cluster.write(finish);
            cluster.run(300);
            assertEquals(LOCKED, sharer.failure());

            if (comesAgain) assertTrue(cluster.write(put("k", "v")).isDone());
            else cluster.run(1_500);
            cluster.write(lock(TxnGroups.read(KEY)));
        }
    }
}
