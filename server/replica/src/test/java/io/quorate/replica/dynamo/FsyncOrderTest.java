package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.dynamo.api.ClusterUpdate;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.placement.Zones;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Each step that must wait for the disk, at a member whose journal stands still. */
class FsyncOrderTest extends ScriptedRingFixture {

    FsyncOrderTest() {
        cluster.heal();
    }

    private void letTheDiskWork(RingNode node) {
        node.isJournalStalled = false;
        time.advance(100);
    }

    @Test
    void aHintIsAcknowledgedOnlyWhenItIsSynced() {
        List<RingMessage.HintKept> responses = capture(RingMessage.HintKept.class);
        outsider.isJournalStalled = true;
        deliver(a, outsider, new RingMessage.KeepHint(7, FOR_C, CART, MILK));
        assertEquals(List.of(), responses);
        letTheDiskWork(outsider);
        assertEquals(List.of(new RingMessage.HintKept(7)), responses);
    }

    @Test
    void aHintThatComesAgainBeforeItIsSyncedCountsOnce() {
        outsider.isJournalStalled = true;
        cluster.cutOff(c);
        deliver(a, outsider, new RingMessage.KeepHint(7, FOR_C, CART, MILK));
        deliver(a, outsider, new RingMessage.KeepHint(7, FOR_C, CART, MILK));
        letTheDiskWork(outsider);
        assertEquals(1, outsider.status().hints());
    }

    @Test
    void aHintThatIsTakenTwiceIsDroppedOnceAndNotOfferedAgain() {
        cluster.cutOff(c);
        deliver(a, outsider, new RingMessage.KeepHint(7, FOR_C, CART, MILK));
        List<RingMessage.Hints> pages = capture(RingMessage.Hints.class);
        outsider.isJournalStalled = true;
        deliver(c, outsider, new RingMessage.TakeHints(List.of(FOR_C)));
        deliver(c, outsider, new RingMessage.TakeHints(List.of(FOR_C)));
        letTheDiskWork(outsider);
        assertEquals(
                List.of(new RingMessage.Hints(List.of()), new RingMessage.Hints(List.of())), pages);
        assertEquals(1, outsider.count(RingStatus.Count.HINTS_DELIVERED));
        assertEquals(0, outsider.status().hints());
    }

    @Test
    void aReplicaReleasesAHintOnlyWhenItHasSyncedTheRow() {
        deliver(a, outsider, new RingMessage.KeepHint(7, FOR_C, CART, MILK));
        c.isJournalStalled = true;
        settle();
        assertEquals(1, outsider.status().hints());
        c.restart();
        c.clearFaults();
        settle();
        assertEquals(1, c.status().keys());
    }

    @Test
    void aRowIsAcknowledgedOnlyWhenItIsSynced() {
        List<RingMessage.Merged> responses = capture(RingMessage.Merged.class);
        b.isJournalStalled = true;
        deliver(a, b, new RingMessage.Merge(7, CART, MILK));
        deliver(a, b, new RingMessage.Merge(8, CART, MILK));
        assertEquals(List.of(), responses);
        letTheDiskWork(b);
        assertEquals(List.of(new RingMessage.Merged(7), new RingMessage.Merged(8)), responses);
    }

    @Test
    void theNextPageIsPulledWhenTheLastOneIsSynced() {
        cluster.cutOff(c);
        putKeys(a, 2, "a", "b", "c", "d", "e");
        c.isJournalStalled = true;
        List<RingMessage.Pull> pulls = capture(RingMessage.Pull.class);
        // Each report may begin a pull of its own.
        cluster.loss =
                (_, _, message) ->
                        !pulls.isEmpty()
                                && (message instanceof RingMessage.Compare
                                        || message instanceof RingMessage.Compared);
        await(() -> !pulls.isEmpty());
        time.advance(100);
        assertEquals(1, pulls.size());
        letTheDiskWork(c);
        assertEquals(5, c.status().keys());
    }

    @Test
    void aFullSyncGoesOnWhenItsLastPageIsSynced() {
        putKeys(a, 3, "a", "b", "c", "d", "e");
        List<RingMessage.FullSyncResponse> pages = capture(RingMessage.FullSyncResponse.class);
        c.crash();
        cluster.replace(c);
        await(() -> !pages.isEmpty());
        outsider.isJournalStalled = true;
        time.advance(1_000);
        assertEquals(1, pages.size());
        letTheDiskWork(outsider);
        await(outsider::serves);
    }

    @Test
    void aNewRingIsComparedAsSoonAsItIsSynced() {
        settle();
        cluster.loss = (_, _, _) -> true;
        List<RingMessage.Compare> asked = capture(RingMessage.Compare.class);
        a.isJournalStalled = true;
        Ring next = cluster.ring.after(new RingChange.Follow(), List.of(a.id, b.id), Zones.NONE);
        a.post(new ReplicaInput.RingUpdate(new ClusterUpdate.RingChanged(next)));
        time.advance(50);
        assertEquals(List.of(), asked);
        letTheDiskWork(a);
        assertEquals(2, asked.size());
    }

    @Test
    void aScrubGoesOnWhenTheCorruptRowIsGone() {
        put(a, 3, "milk");
        a.corrupt(CART);
        a.isJournalStalled = true;
        tryGet(a, 1);
        long entries = a.disk.lastIndex();
        time.advance(1_000);
        letTheDiskWork(a);
        assertTrue(a.disk.lastIndex() - entries < 10, "the row is dropped again and again");
        assertAllConvergeTo("milk");
    }

    @Test
    void aReplicaServesOnlyWhenItsJoinIsSynced() {
        put(a, 3, "milk");
        c.tearJournal(0);
        await(() ->
                c.status().condition() == ReplicaCondition.JOINING
                        && c.count(RingStatus.Count.WALKS) == 1);
        c.isJournalStalled = true;
        settle();
        assertEquals(2, c.count(RingStatus.Count.WALKS));
        assertEquals(ReplicaCondition.JOINING, c.status().condition());
        letTheDiskWork(c);
        assertEquals(ReplicaCondition.SERVING, c.status().condition());
    }
}
