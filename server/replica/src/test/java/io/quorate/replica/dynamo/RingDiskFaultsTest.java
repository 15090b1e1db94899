package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.BudgetShare;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMemory;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingRefusals;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.dynamo.sim.RingDisk;
import io.quorate.replica.dynamo.sim.RingNode;
import io.quorate.replica.journal.SegmentBacklog;
import io.quorate.replica.node.CatchUpCheck;
import io.quorate.replica.node.StartupGate.Progress;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Disks that are wiped, old, torn, corrupt, full or slow. */
class RingDiskFaultsTest extends RingFixture {

    @Test
    void aWipedDiskGivesNoDotAgain() {
        put(a, 3, "milk");
        cluster.cutOff(a);
        a.wipe();
        put(a, 1, "tea");
        assertAllConvergeTo("milk", "tea");
    }

    /** riak_kv 679. */
    @Test
    void anOldCopyLosesAndRevivesNothingEvenIfItWritesAlone() {
        put(a, 3, "deleted");
        RingDisk copy = a.disk.copy();
        delete(a, 3);
        put(a, 3, "milk");
        settle();
        cluster.cutOff(a);
        a.restartOn(copy);
        settle();
        put(a, 1, "tea");
        assertAllConvergeTo("milk", "tea");
        assertEquals(1, a.count(RingStatus.Count.LOSSES));
    }

    @Test
    void aReplicaWithATornJournalServesNoReadUntilItHasMergedAllOthers() {
        cluster.cutOff(c);
        put(a, 2, "milk");
        cluster.cutOff(a);
        b.tearJournal(1);
        settle();
        b.restart();
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, tryGet(c, 2));
        assertFalse(b.disk.hasHole());
        assertAllConvergeTo("milk");
    }

    @Test
    void aCorruptRowIsNotReadAsAbsentAndCostsNoOtherRow() {
        put(a, 3, "milk");
        cluster.cutOff(a);
        putKeys(a, 1, "sole");
        a.corrupt(CART);
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, tryGet(a, 1));
        assertAllConvergeTo("milk");
        assertEquals(List.of("milk", "sole"), range(b, 1));
    }

    @Test
    void aRepairedReplicaCatchesUpAfterAnotherRestartThatCutsItsLastEntry() {
        put(a, 3, "milk");
        findCorruption(a);
        await(() -> !a.serves());
        await(a::serves);
        putKeys(b, 3, "cut");
        a.crash();
        a.disk.dropLastEntry();
        a.start();
        await(() -> CatchUpCheck.of(a.status(), true) == Progress.CAUGHT_UP);
        assertEquals(List.of("milk", "cut"), range(a, 1));
    }

    @Test
    void aRowThatAllReplicasHaveLostIsAbsentOnlyOnceTheOperatorAcceptsThat() {
        put(a, 3, "milk");
        putKeys(a, 3, "intact");
        cluster.loss = (_, _, _) -> true;
        for (RingNode replica : cluster.replicas()) findCorruption(replica);
        cluster.heal();
        awaitsTheOperator(a);
    }

    @Test
    void aSoleReplicaThatHasLostARowWaitsForTheOperator() {
        loseARowOfASoleReplica();
        awaitsTheOperator(a);
    }

    @Test
    void aNewcomerDoesNotTakeTheRowsOfAnIncompleteLeaverForAll() {
        loseARowOfASoleReplica();
        cluster.replace(a);
        settle();
        awaitsTheOperator(cluster.replicas().getFirst());
    }

    /** Only b merges c while c is complete, and b is the last to end its syncs. */
    @Test
    void aReplicaThatFoundNoPeerCompleteJoinsOnceOneIs() {
        put(a, 3, "milk");
        lose(RingMessage.FullSyncResponse.class);
        findCorruption(a);
        cluster.loss = (from, to, _) -> from == c && to == a;
        findCorruption(b);
        cluster.loss = (from, to, _) -> (from == a && to == b) || (from == c && to == a);
        settle();
        findCorruption(c);
        cluster.loss = (from, to, sent) -> to == b && sent instanceof RingMessage.FullSyncResponse;
        await(a::awaitsRecovery);
        assertAllConvergeTo("milk");
    }

    private void loseARowOfASoleReplica() {
        begin(3, new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS), RingLimits.defaults());
        put(a, 1, "milk");
        putKeys(a, 1, "intact");
        findCorruption(a);
    }

    private void findCorruption(RingNode replica) {
        replica.corrupt(CART);
        tryGet(replica, 1);
    }

    private void awaitsTheOperator(RingNode replica) {
        settle();
        replica.restart();
        settle();
        assertEquals(RingRefusals.INCOMPLETE, tryGet(replica, 1));
        assertFalse(RingSalvage.isRepaired(replica.disk.store), "the damaged files are kept");
        assertEquals(Progress.UNAVAILABLE, CatchUpCheck.of(replica.status(), true));

        cluster.propose(new RingChange.Recover());

        assertAllConvergeTo();
        assertEquals(List.of("intact"), range(replica, 1));
        assertFalse(cluster.ring.isChanging());
    }

    @Test
    void aCachedRowIsServedWhileItIsCorruptOnDiskUntilAScrubRepairsIt() {
        put(a, 3, "milk");
        a.corruptUnderTheCache(CART);
        assertEquals(List.of("milk"), get(a, 1));
        assertEquals(0, a.count(RingStatus.Count.LOSSES));
        time.advance(6 * 3_600_000);
        assertEquals(1, a.count(RingStatus.Count.LOSSES));
        assertAllConvergeTo("milk");
    }

    private static void vanish(RingNode at) {
        StoreBatch batch = at.disk.store.batch();
        batch.delete(ColumnFamily.LATEST, RingStoreLayout.storeKey(CART));
        at.disk.store.write(batch);
    }

    @Test
    void aVanishedRowIsFoundBeforeAFullSyncSpreadsIt() {
        put(a, 3, "milk");
        vanish(a);
        cluster.replace(c);
        assertAllConvergeTo("milk");
    }

    @Test
    void aVanishedRowIsFoundByTheRegularScrub() {
        put(a, 3, "milk");
        vanish(a);
        time.advance(6 * 3_600_000);
        assertAllConvergeTo("milk");
        time.advance(12 * 3_600_000);
        assertEquals(1, a.count(RingStatus.Count.LOSSES), "the repair has left the totals wrong");
    }

    @Test
    void aFullDiskServesReadsAndPassesWritesOn() {
        put(a, 3, "milk");
        a.fillDisk();
        assertEquals(List.of(b.id, c.id), done(tryPut(a, 2, "tea")).replicas());
        assertEquals(List.of("milk"), get(a, 1));
        b.fillDisk();
        c.fillDisk();
        assertRefused(RingReply.Reason.NO_SPACE, tryPut(a, 1, "eggs"));
        cluster.nodes.forEach(RingNode::clearFaults);
        assertAllConvergeTo("milk", "tea");
    }

    @Test
    void fullDisksTakeDeletesWhileTheirReserveLasts() {
        put(a, 3, "milk");
        for (RingNode node : cluster.nodes) node.post(new ReplicaInput.JournalSpace(false));
        for (RingNode node : cluster.nodes) node.disk.store.leaveFree(Store.DELETES_FREE_BYTES_MIN);
        assertRefused(RingReply.Reason.NO_SPACE, tryPut(a, 1, "eggs"));
        assertEquals(3, delete(a, 3).replicas().size());
        for (RingNode node : List.of(a, b, c)) assertEquals(List.of(), stored(node));
    }

    @Test
    void aStalledStoreBoundsWhatWaitsForIt() {
        var shared =
                new RingMemory(
                        BudgetShare.of(1 << 20), BudgetShare.of(1 << 20), BudgetShare.of(1 << 20));
        cluster.memory = shared::another;
        a.restart();
        time.advance(10);
        a.disk.store.stall(true);
        assertInstanceOf(RingReply.Unknown.class, tryPut(a, 1, "x".repeat(1 << 20)));
        assertEquals(List.of(b.id), done(tryPut(a, 1, "tea")).replicas());
        a.markDead(b, c);
        assertRefused(RingReply.Reason.OVERLOADED, tryPut(a, 1, "milk"));
        assertTrue(shared.unsynced().capacity() < 1 << 20);
        a.post(new ReplicaInput.Stop());
        await(() -> shared.unsynced().capacity() == 1 << 20);
    }

    @Test
    void aQuietRingReleasesEntriesThatKeepOldSegments() {
        put(a, 3, "milk");
        assertEquals(1, a.disk.entries(1, 1).size());
        a.post(
                new ReplicaInput.JournalBacklog(
                        new SegmentBacklog(List.of(new SegmentBacklog.Mark(1, 1L << 30)))));
        await(() -> a.disk.entries(1, 1).isEmpty());
        a.crash();
        assertEquals(List.of("milk"), stored(a));
    }

    /** A lone replica whose row takes several entries of the journal. */
    private void putLargeSiblings(int count) {
        begin(3, new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS), RingLimits.defaults());
        for (int i = 0; i < count; i++) put(a, 1, "x".repeat(1 << 20));
    }

    @Test
    void aRowThatIsLargerThanAnEntryIsReplayedWhole() {
        putLargeSiblings(4);
        a.restart();
        time.advance(100);
        assertEquals(4, get(a, 1).size());
    }

    @Test
    void theFragmentsOfALostWriteChangeNothingHoweverOftenTheyAreReplayed() {
        putLargeSiblings(4);
        a.crash();
        a.disk.dropLastEntry();
        long last = a.disk.lastIndex();
        a.start();
        await(() -> a.status().condition() == ReplicaCondition.SERVING);
        assertEquals(3, get(a, 1).size());
        put(a, 1, "milk");
        assertFalse(
                RedoFragments.completes(a.disk.entries(last + 1, last + 1).getFirst().payload()));
        a.restart();
        time.advance(100);
        assertEquals(4, get(a, 1).size());
        assertEquals("milk", stored(a).getFirst());
    }

    @Test
    void theFragmentsOfALostWriteAreReleased() {
        putLargeSiblings(4);
        a.crash();
        a.disk.dropLastEntry();
        a.start();
        long last = a.disk.lastIndex();
        a.post(
                new ReplicaInput.JournalBacklog(
                        new SegmentBacklog(List.of(new SegmentBacklog.Mark(last, 1L << 30)))));
        await(() -> a.disk.entries(1, last).isEmpty());
        assertEquals(last, a.disk.lastIndex());
    }

    @Test
    void aStoppingMemberServesEveryCall() {
        cluster.cutOff(a);
        List<RingReply> replies = new ArrayList<>();
        a.call(write(2, CART, "milk", BLIND), replies::add);
        a.call(
                new RingRequest.Get(CART, RingRequest.RepairMode.CONFIRMED, options(2)),
                replies::add);
        a.post(new ReplicaInput.Stop());
        time.advance(2);
        assertInstanceOf(RingReply.Unknown.class, replies.getFirst());
        assertRefused(RingReply.Reason.SHUTTING_DOWN, replies.getLast());
    }
}
