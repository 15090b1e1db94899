package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.BudgetShare;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.Command.Order;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.TxnId;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.store.Store;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** What a replica does under any engine, over the journal's own code and a disk in memory. */
abstract class ReplicaContract {

    /** The engine under test. */
    abstract Engine engine(NodeId self, RecoveredState recovered);

    private ReplicaCluster cluster() {
        return cluster(ReplicaLimits.defaults());
    }

    ReplicaCluster cluster(ReplicaLimits limits) {
        return new ReplicaCluster(3, limits, this::engine);
    }

    /** The election timeout is 300 ms. */
    @Test
    void aNewGroupElectsItsFirstLeaderWithoutWaitingForATimeout() {
        var cluster =
                new ReplicaCluster(new GroupId(2), 3, _ -> ReplicaLimits.defaults(), this::engine);
        cluster.run(100);
        assertTrue(cluster.members().stream().anyMatch(each -> each.status().engine().leads()));
    }

    @Test
    void aNewClusterElectsItsFirstLeaderAsSoonAsItsMembersHaveAcceptedEachOther() {
        var cluster = new ReplicaCluster(3, ReplicaLimits.defaults(), this::engine);
        cluster.members().forEach(each -> each.post(new ReplicaInput.Accepted()));
        cluster.run(100);
        assertTrue(cluster.members().stream().anyMatch(each -> each.status().engine().leads()));
    }

    @Test
    void anAcceptanceDisturbsNoLeader() {
        ReplicaCluster cluster = cluster();
        cluster.putUntilDone("warm", "up");
        ReplicaMember leader = cluster.leader();
        cluster.disturb(_ -> ReplicaCluster.Fate.LOST);
        cluster.members().forEach(each -> each.post(new ReplicaInput.Accepted()));
        cluster.run(100);
        for (ReplicaMember each : cluster.members())
            assertEquals(leader.status().engine().leader(), each.status().engine().leader());
    }

    @Test
    void aWriteIsAcknowledgedOnlyOnceAMajorityHasItDurable() {
        ReplicaCluster cluster = cluster();
        ReplicaMember leader = cluster.leader();
        cluster.putUntilDone("warm", "up");
        List<ReplicaMember> followers = new ArrayList<>(cluster.members());
        followers.remove(leader);
        followers.forEach(follower -> follower.hangDisk(true));

        RecordedWrite write = cluster.put(leader, "k", "v");
        cluster.run(100);
        assertFalse(write.isComplete(), "the leader's disk alone is no majority");

        followers.getFirst().hangDisk(false);
        cluster.runUntil("an answer", write::isComplete);
        assertEquals(Optional.of(new Outcome.Put(2)), write.outcome());
    }

    @Test
    void aResponseCarriesTheRevisionOfItsWrite() {
        ReplicaCluster cluster = cluster();
        ReplicaMember leader = cluster.leader();
        RecordedWrite first = cluster.put(leader, "k", "v");
        cluster.runUntil("an answer", first::isComplete);
        RecordedWrite second = cluster.put(leader, "k", "w");
        cluster.runUntil("an answer", second::isComplete);
        assertEquals(List.of(1L, 2L), List.of(first.revision(), second.revision()));
    }

    @Test
    void theLeadersOwnCopyCountsOnlyOnceItIsDurable() {
        ReplicaCluster cluster = cluster();
        ReplicaMember leader = cluster.leader();
        cluster.putUntilDone("warm", "up");
        List<ReplicaMember> followers = new ArrayList<>(cluster.members());
        followers.remove(leader);
        followers.getFirst().hangDisk(true);
        leader.hangDisk(true);

        RecordedWrite write = cluster.put(leader, "k", "v");
        cluster.run(100);
        assertFalse(write.isComplete(), "one follower's disk alone is no majority");

        leader.hangDisk(false);
        cluster.runUntil("an answer", write::isComplete);
        assertTrue(write.isDone());
    }

    @Test
    void acknowledgedWritesSurviveALossOfPowerOfAllNodes() {
        ReplicaCluster cluster = cluster();
        for (int i = 0; i < 50; i++) cluster.putUntilDone("k" + i, "v" + i);

        cluster.members().forEach(ReplicaMember::crash);
        cluster.members().forEach(ReplicaMember::start);
        cluster.putUntilDone("after", "all");
        cluster.settle();

        for (ReplicaMember member : cluster.members()) {
            for (int i = 0; i < 50; i++) assertEquals(Optional.of("v" + i), member.get("k" + i));
        }
    }

    @Test
    void whatTheStoreLostIsAppliedAgainExactlyOnce() {
        ReplicaCluster cluster = cluster(flushingAt(2_000));
        for (int i = 0; i < 200; i++) cluster.putUntilDone("k", "v" + i);
        cluster.settle();
        long revision = cluster.members().getFirst().status().revision();

        cluster.members().forEach(ReplicaMember::crash);
        cluster.members().forEach(ReplicaMember::start);
        cluster.putUntilDone("k", "last");
        cluster.settle();

        for (ReplicaMember member : cluster.members()) {
            assertEquals(revision + 1, member.status().revision(), "revisions are dense");
            assertEquals(Optional.of("last"), member.get("k"));
        }
    }

    @Test
    void theJournalIsReleasedOnlyUpToWhatIsDurablyApplied() {
        ReplicaCluster cluster = cluster(flushingAt(20_000));
        for (int i = 0; i < 3_000; i++) cluster.put(cluster.leader(), "k" + i, "v".repeat(100));
        cluster.settle();
        cluster.run(1_000);
        for (ReplicaMember member : cluster.members()) {
            assertTrue(
                    member.releasedIndex() <= member.durablyAppliedIndex(),
                    member.id() + " released " + member.releasedIndex());
            assertTrue(member.journalFirstIndex() <= member.durablyAppliedIndex() + 1);
        }
    }

    @Test
    void aLinearizableReadSeesEveryWriteAcknowledgedBeforeIt() {
        ReplicaCluster cluster = cluster();
        for (int i = 0; i < 30; i++) {
            cluster.putUntilDone("k", "v" + i);
            RecordedRead read = read(cluster.leader(), ReplicaInput.ReadLevel.LINEARIZABLE);
            cluster.runUntil("an answer", read::isComplete);
            assertEquals(Optional.of("v" + i), read.value());
        }
    }

    @Test
    void anEventualReadIsServedFromWhatIsHereWithoutAskingAnybody() {
        ReplicaCluster cluster = cluster();
        cluster.putUntilDone("k", "v");
        cluster.settle();
        ReplicaMember alone = cluster.members().getLast();
        cluster.members().stream().filter(other -> other != alone).forEach(ReplicaMember::crash);

        RecordedRead read = read(alone, ReplicaInput.ReadLevel.EVENTUAL);
        cluster.step();
        assertEquals(Optional.of("v"), read.value());
    }

    @Test
    void aStalledStoreHoldsUpNoHeartbeatAndLosesNothing() {
        ReplicaCluster cluster = cluster();
        ReplicaMember leader = cluster.leader();
        cluster.putUntilDone("warm", "up");
        long term = leader.status().engine().round();
        leader.stallStore(true);

        RecordedWrite write = cluster.put(leader, "k", "v");
        cluster.run(3_000);
        assertFalse(write.isComplete(), "it is committed, and not applied");
        assertEquals(leader, cluster.leader());
        assertEquals(term, leader.status().engine().round());

        leader.stallStore(false);
        cluster.runUntil("an answer", write::isComplete);
        assertTrue(write.isDone());
        assertEquals(Optional.of("v"), leader.get("k"));
    }

    @Test
    void theOnlyMemberServesReadsWhileItsStoreIsStalled() {
        ReplicaCluster cluster = new ReplicaCluster(1, ReplicaLimits.defaults(), this::engine);
        RecordedRead read = readBehindAStalledWrite(cluster);
        assertEquals(Optional.of("old"), read.value());
    }

    /** A follower has applied the write, and may have served it. */
    @Test
    void aLeaderOfOthersServesNoReadBeforeItsStoreHasAllThatIsCommitted() {
        assertFalse(readBehindAStalledWrite(cluster()).isComplete());
    }

    @Test
    void theOnlyMemberServesNoReadBeforeItHasReplayedWhatItAcknowledged() {
        ReplicaCluster cluster = new ReplicaCluster(1, ReplicaLimits.defaults(), this::engine);
        ReplicaMember only = cluster.leader();
        cluster.putUntilDone("k", "old");
        only.flushStore();
        cluster.putUntilDone("k", "new");
        only.crash();
        only.start();
        only.stallStore(true);
        RecordedRead read = read(cluster.leader(), ReplicaInput.ReadLevel.LINEARIZABLE);
        cluster.run(100);
        assertFalse(read.isComplete());
    }

    private static RecordedRead readBehindAStalledWrite(ReplicaCluster cluster) {
        ReplicaMember leader = cluster.leader();
        cluster.putUntilDone("k", "old");
        cluster.run(100);
        leader.stallStore(true);
        cluster.put(leader, "k", "new");
        cluster.run(100);
        RecordedRead read = read(leader, ReplicaInput.ReadLevel.LINEARIZABLE);
        cluster.run(100);
        return read;
    }

    @Test
    void aFullJournalRefusesWritesAndServesReads() {
        ReplicaCluster cluster = cluster();
        cluster.putUntilDone("k", "v");
        ReplicaMember leader = cluster.leader();
        leader.post(new ReplicaInput.JournalSpace(false));

        RecordedWrite refused = cluster.put(leader, "k", "w");
        RecordedRead read = read(leader, ReplicaInput.ReadLevel.LINEARIZABLE);
        cluster.runUntil("answers", () -> refused.isComplete() && read.isComplete());
        assertEquals(Optional.of(new Failure.NoSpace()), refused.failure());
        assertEquals(Optional.of("v"), read.value());

        leader.post(new ReplicaInput.JournalSpace(true));
        RecordedWrite taken = cluster.put(leader, "k", "w");
        cluster.runUntil("an answer", taken::isComplete);
        assertTrue(taken.isDone());
    }

    @Test
    void aWriteThatAFullDiskHoldsUpEndsAsUnknownAndIsAppliedLater() {
        ReplicaCluster cluster = new ReplicaCluster(1, ReplicaLimits.defaults(), this::engine);
        ReplicaMember only = cluster.leader();
        cluster.putUntilDone("k", "old");
        only.stallStore(true);
        RecordedWrite write = cluster.put(only, "k", "new");
        cluster.run(100);
        only.post(new ReplicaInput.JournalSpace(false));

        cluster.runUntil("an answer", write::isComplete);
        assertInstanceOf(Failure.OutcomeUnknown.class, write.failure().orElseThrow());
        assertEquals(Optional.of(new Failure.NoSpace()), cluster.write(delete("k")).failure());

        only.stallStore(false);
        only.post(new ReplicaInput.JournalSpace(true));
        cluster.runUntil("the write", () -> only.get("k").equals(Optional.of("new")));
    }

    /** etcd-io/etcd#7986. */
    @Test
    void aFullDiskAcceptsWhatFreesSpaceAndReservesTheRestForCompactions() {
        ReplicaCluster cluster = cluster();
        for (String key : List.of("a", "b", "c")) cluster.putUntilDone(key, "v");
        ReplicaMember leader = cluster.leader();
        leader.post(new ReplicaInput.JournalSpace(false));
        var noSpace = Optional.of(new Failure.NoSpace());
        var put = new Command.Put(Keyspaces.DEFAULT, Bytes.utf8("a"), Bytes.EMPTY);

        leader.liveStore().leaveFree(Store.DELETES_FREE_BYTES_MIN);
        assertTrue(cluster.write(new Command.RegisterClient(1L << 40, Order.ANY)).isDone());
        assertTrue(cluster.write(delete("a")).isDone());
        assertTrue(cluster.write(txn(delete("b"))).isDone());
        assertEquals(noSpace, cluster.write(txn(txn(put))).failure());
        assertEquals(
                noSpace,
                cluster.write(new Command.Once(1, 1, 1, CommandCodec.encode(put))).failure());

        leader.liveStore().leaveFree(Store.DELETES_FREE_BYTES_MIN - 1);
        assertEquals(noSpace, cluster.write(delete("c")).failure());
        assertTrue(cluster.write(new Command.DeleteKeyspace(7)).isDone());
        assertEquals(
                Optional.of(new Outcome.Compacted(5, 5)),
                cluster.write(new Command.Compact(5)).outcome());

        leader.liveStore().leaveFree(0);
        assertEquals(noSpace, cluster.write(new Command.Compact(5)).failure());
    }

    @Test
    void aFullDiskTakesOnlyAFewDeletesAtOnce() {
        ReplicaCluster cluster = cluster();
        cluster.putUntilDone("k", "v");
        cluster.leader().post(new ReplicaInput.JournalSpace(false));
        cluster.leader().liveStore().leaveFree(Store.DELETES_FREE_BYTES_MIN);
        List<RecordedWrite> deletes = postMany(cluster.leader(), delete("k"));
        cluster.runUntil("answers", () -> deletes.stream().allMatch(RecordedWrite::isComplete));
        assertEquals(
                FullDiskPolicy.DELETES_IN_FLIGHT_MAX,
                deletes.stream().filter(RecordedWrite::isDone).count());
    }

    @Test
    void renewalsOnAFullDiskNeitherKeepDeletesOutNorLetMoreIn() {
        ReplicaCluster cluster = cluster();
        cluster.putUntilDone("k", "v");
        assertTrue(cluster.write(new Command.GrantLease(1, 1L << 40)).isDone());
        ReplicaMember leader = cluster.leader();
        leader.post(new ReplicaInput.JournalSpace(false));
        leader.liveStore().leaveFree(Store.DELETES_FREE_BYTES_MIN);
        for (int round = 0; round < 2; round++) {
            List<RecordedWrite> renewals = postMany(leader, new Command.KeepAliveLease(1));
            List<RecordedWrite> deletes = postMany(leader, delete("k"));
            cluster.runUntil(
                    "answers",
                    () ->
                            renewals.stream().allMatch(RecordedWrite::isDone)
                                    && deletes.stream().allMatch(RecordedWrite::isComplete));
            assertEquals(
                    FullDiskPolicy.DELETES_IN_FLIGHT_MAX,
                    deletes.stream().filter(RecordedWrite::isDone).count());
        }
    }

    private static List<RecordedWrite> postMany(ReplicaMember leader, Command command) {
        List<RecordedWrite> writes = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            writes.add(new RecordedWrite());
            leader.post(new ReplicaInput.Write(CommandCodec.encode(command), writes.getLast()));
        }
        return writes;
    }

    @Test
    void leasesAndClientsOfAllGroupsShareOneLimit() {
        ReplicaCluster cluster = cluster();
        cluster.putUntilDone("k", "v");
        BudgetShare others = cluster.leader().neighbour().leases();
        others.hold(others.capacity() - 1);
        var grant = new Command.GrantLease(0, 1L << 40);
        assertTrue(cluster.write(grant).isDone());
        var timed =
                new Command.Put(
                        Keyspaces.DEFAULT,
                        Bytes.utf8("k"),
                        Bytes.EMPTY,
                        0,
                        1L << 40,
                        Previous.LEFT_OUT);
        for (Command more : List.of(grant, timed, new Command.RegisterClient(1, Order.ANY))) {
            assertEquals(
                    Optional.of(new Failure.Overloaded("leases and clients of all groups")),
                    cluster.write(more).failure());
        }
        assertTrue(cluster.write(new Command.KeepAliveLease(1)).isDone());
        others.hold(0);
        assertTrue(cluster.write(grant).isDone());
    }

    private static Command.Delete delete(String key) {
        return new Command.Delete(Keyspaces.DEFAULT, Bytes.utf8(key));
    }

    private static Command.Txn txn(Operation only) {
        return new Command.Txn(List.of(), List.of(only), List.of());
    }

    @Test
    void aWriteToAFollowerFailsAndNamesTheLeader() {
        ReplicaCluster cluster = cluster();
        cluster.putUntilDone("k", "v");
        cluster.settle();
        ReplicaMember leader = cluster.leader();
        ReplicaMember follower =
                cluster.members().stream().filter(other -> other != leader).findFirst().get();

        RecordedWrite write = cluster.put(follower, "k", "w");
        cluster.step();
        assertEquals(Optional.of(new Failure.NotLeader(Optional.of(leader.id()))), write.failure());
    }

    @Test
    void aStoppingReplicaCompletesAllWaitingRequests() {
        ReplicaCluster cluster = cluster();
        ReplicaMember leader = cluster.leader();
        cluster.putUntilDone("warm", "up");
        cluster.members().forEach(member -> member.hangDisk(true));
        RecordedWrite inTheLog = cluster.put(leader, "k", "v");
        cluster.run(5);

        leader.post(new ReplicaInput.Stop());
        RecordedWrite late = cluster.put(leader, "k", "w");
        RecordedRead read = read(leader, ReplicaInput.ReadLevel.LINEARIZABLE);
        cluster.step();

        assertTrue(inTheLog.failure().get() instanceof Failure.OutcomeUnknown);
        assertEquals(Optional.of(new Failure.ShuttingDown()), late.failure());
        assertEquals(Optional.of(new Failure.ShuttingDown()), read.failure());
    }

    @Test
    void nothingAcknowledgedIsLostInCrashesOfAnyMember() {
        for (long seed = 0; seed < 40; seed++) {
            var random = new SplittableRandom(seed);
            ReplicaCluster cluster = cluster(flushingAt(3_000));
            Map<String, String> acknowledged = new TreeMap<>();
            for (int round = 0; round < 60; round++) {
                ReplicaMember victim = cluster.members().get(random.nextInt(3));
                if (random.nextInt(4) == 0) {
                    victim.crash();
                    cluster.run(random.nextInt(20));
                    victim.start();
                }
                String key = "k" + round;
                cluster.putUntilDone(key, "v" + round);
                acknowledged.put(key, "v" + round);
            }
            cluster.settle();
            for (ReplicaMember member : cluster.members()) {
                for (Map.Entry<String, String> write : acknowledged.entrySet()) {
                    assertEquals(
                            Optional.of(write.getValue()),
                            member.get(write.getKey()),
                            "seed " + seed + ", " + member.id() + ", " + write.getKey());
                }
            }
        }
    }

    static RecordedRead read(ReplicaMember member, ReplicaInput.ReadLevel level) {
        var read = new RecordedRead("k");
        member.post(new ReplicaInput.Read(level, read));
        return read;
    }

    static ReplicaLimits flushingAt(long bytes) {
        ReplicaLimits usual = ReplicaLimits.defaults();
        return TestLimits.bounded(
                usual.requestsMax(),
                usual.applyEntriesMax(),
                usual.applyBytesMax(),
                usual.parkedEntriesMax(),
                bytes);
    }

    @Test
    void aSlowFollowerLearnsOfAStepOfATransactionLongBeforeTheNextHeartbeat() {
        ReplicaCluster cluster = cluster();
        cluster.upgradeVersion();
        ReplicaMember leader = cluster.leader();
        ReplicaMember slow =
                cluster.members().stream()
                        .filter(member -> member != leader)
                        .findAny()
                        .orElseThrow();
        for (int number = 1; number <= 10; number++) {
            slow.hangDisk(true);
            cluster.write(new Command.Finish(new TxnId(new GroupId(7), number)));
            cluster.run(7);
            slow.hangDisk(false);
            cluster.run(4);
            assertEquals(leader.status().appliedIndex(), slow.status().appliedIndex());
        }
    }
}
