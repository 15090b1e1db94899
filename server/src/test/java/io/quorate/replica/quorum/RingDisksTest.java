package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Share;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.RingLimits;
import io.quorate.core.dynamo.RingMemory;
import io.quorate.core.dynamo.RingStatus;
import io.quorate.core.store.Family;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.replica.Arrival;
import io.quorate.replica.journal.Backlog;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Disks that are wiped, old, torn, corrupt, full or slow. */
class RingDisksTest extends RingScene {

    @Test
    void aWipedDiskGivesNoDotAgain() {
        put(a, 3, "milk");
        cluster.cutOff(a);
        a.wipe();
        put(a, 1, "tea");
        assertAllComeTo("milk", "tea");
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
        assertAllComeTo("milk", "tea");
        assertEquals(1, a.count(RingStatus.Count.LOSSES));
    }

    @Test
    void aReplicaWithATornJournalAnswersNoReadUntilItHasMergedAllOthers() {
        cluster.cutOff(c);
        put(a, 2, "milk");
        cluster.cutOff(a);
        b.tearJournal(1);
        settle();
        b.restart();
        assertRefused(Reply.Reason.TOO_FEW_REPLICAS, tryGet(c, 2));
        assertFalse(b.disk.hasHole());
        assertAllComeTo("milk");
    }

    @Test
    void aRottenRowIsNotReadAsAbsentAndCostsNoOtherRow() {
        put(a, 3, "milk");
        cluster.cutOff(a);
        putKeys(a, 1, "sole");
        a.rot(CART);
        assertRefused(Reply.Reason.TOO_FEW_REPLICAS, tryGet(a, 1));
        assertAllComeTo("milk");
        assertEquals(List.of("milk", "sole"), range(b, 1));
    }

    private static void vanish(RingNode at) {
        StoreBatch batch = at.disk.store.batch();
        batch.delete(Family.LATEST, Layout.place(CART));
        at.disk.store.write(batch);
    }

    @Test
    void aVanishedRowIsFoundBeforeAWalkSpreadsIt() {
        put(a, 3, "milk");
        vanish(a);
        cluster.replace(c);
        assertAllComeTo("milk");
    }

    @Test
    void aVanishedRowIsFoundByTheRegularScrub() {
        put(a, 3, "milk");
        vanish(a);
        time.pass(6 * 3_600_000);
        assertAllComeTo("milk");
    }

    @Test
    void aFullDiskServesReadsAndPassesWritesOn() {
        put(a, 3, "milk");
        a.fillDisk();
        assertEquals(List.of(b.id, c.id), done(tryPut(a, 2, "tea")).replicas());
        assertEquals(List.of("milk"), get(a, 1));
        b.fillDisk();
        c.fillDisk();
        assertRefused(Reply.Reason.NO_SPACE, tryPut(a, 1, "eggs"));
        cluster.nodes.forEach(RingNode::mend);
        assertAllComeTo("milk", "tea");
    }

    @Test
    void fullDisksTakeDeletesWhileTheirReserveLasts() {
        put(a, 3, "milk");
        for (RingNode node : cluster.nodes) node.post(new Arrival.JournalRoom(false));
        for (RingNode node : cluster.nodes) node.disk.store.leaveFree(Store.DELETES_FREE_BYTES_MIN);
        assertRefused(Reply.Reason.NO_SPACE, tryPut(a, 1, "eggs"));
        assertEquals(3, delete(a, 3).replicas().size());
        for (RingNode node : List.of(a, b, c)) assertEquals(List.of(), stored(node));
    }

    @Test
    void aStalledStoreBoundsWhatWaitsForIt() {
        var shared = new RingMemory(Share.of(1 << 20), Share.of(1 << 20), Share.of(1 << 20));
        cluster.memory = shared::another;
        a.restart();
        time.pass(10);
        a.disk.store.stall(true);
        assertInstanceOf(Reply.Unknown.class, tryPut(a, 1, "x".repeat(1 << 20)));
        assertEquals(List.of(b.id), done(tryPut(a, 1, "tea")).replicas());
        a.takeForDead(b, c);
        assertRefused(Reply.Reason.OVERLOADED, tryPut(a, 1, "milk"));
        assertTrue(shared.unkept().room() < 1 << 20);
        a.post(new Arrival.Stop());
        await(() -> shared.unkept().room() == 1 << 20);
    }

    @Test
    void aQuietRingReleasesEntriesThatKeepOldSegments() {
        put(a, 3, "milk");
        assertEquals(1, a.disk.entries(1, 1).size());
        a.post(new Arrival.JournalBacklog(new Backlog(List.of(new Backlog.Mark(1, 1L << 30)))));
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
        time.pass(100);
        assertEquals(4, get(a, 1).size());
    }

    @Test
    void thePiecesOfALostWriteChangeNothingHoweverOftenTheyAreReplayed() {
        putLargeSiblings(4);
        a.crash();
        a.disk.unforceLast();
        long last = a.disk.lastIndex();
        a.start();
        await(() -> a.status().condition() == Condition.SERVING);
        assertEquals(3, get(a, 1).size());
        put(a, 1, "milk");
        assertFalse(Pieces.completes(a.disk.entries(last + 1, last + 1).getFirst().payload()));
        a.restart();
        time.pass(100);
        assertEquals(4, get(a, 1).size());
        assertEquals("milk", stored(a).getFirst());
    }

    @Test
    void thePiecesOfALostWriteAreReleased() {
        putLargeSiblings(4);
        a.crash();
        a.disk.unforceLast();
        a.start();
        long last = a.disk.lastIndex();
        a.post(new Arrival.JournalBacklog(new Backlog(List.of(new Backlog.Mark(last, 1L << 30)))));
        await(() -> a.disk.entries(1, last).isEmpty());
        assertEquals(last, a.disk.lastIndex());
    }

    @Test
    void aStoppingMemberAnswersEveryCall() {
        cluster.cutOff(a);
        List<Reply> replies = new ArrayList<>();
        a.call(write(2, CART, "milk", BLIND), replies::add);
        a.call(new Call.Get(CART, Call.Repair.CONFIRMED, terms(2)), replies::add);
        a.post(new Arrival.Stop());
        time.pass(2);
        assertInstanceOf(Reply.Unknown.class, replies.getFirst());
        assertRefused(Reply.Reason.SHUTTING_DOWN, replies.getLast());
    }
}
