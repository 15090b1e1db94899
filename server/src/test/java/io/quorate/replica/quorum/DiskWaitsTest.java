package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.RingStatus;
import io.quorate.core.dynamo.Surroundings;
import io.quorate.core.placement.Zones;
import io.quorate.replica.Arrival;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Each step that must wait for the disk, at a member whose journal stands still. */
class DiskWaitsTest extends ScriptedScene {

    DiskWaitsTest() {
        cluster.heal();
    }

    private void letTheDiskWork(RingNode node) {
        node.isJournalStalled = false;
        time.pass(100);
    }

    @Test
    void aHintIsAcknowledgedOnlyWhenItIsForced() {
        List<Message.HintKept> answers = overhear(Message.HintKept.class);
        outsider.isJournalStalled = true;
        deliver(a, outsider, new Message.KeepHint(7, FOR_C, CART, MILK));
        assertEquals(List.of(), answers);
        letTheDiskWork(outsider);
        assertEquals(List.of(new Message.HintKept(7)), answers);
    }

    @Test
    void aHintThatComesAgainBeforeItIsForcedCountsOnce() {
        outsider.isJournalStalled = true;
        cluster.cutOff(c);
        deliver(a, outsider, new Message.KeepHint(7, FOR_C, CART, MILK));
        deliver(a, outsider, new Message.KeepHint(7, FOR_C, CART, MILK));
        letTheDiskWork(outsider);
        assertEquals(1, outsider.status().hints());
    }

    @Test
    void aHintThatIsTakenTwiceIsDroppedOnceAndNotOfferedAgain() {
        cluster.cutOff(c);
        deliver(a, outsider, new Message.KeepHint(7, FOR_C, CART, MILK));
        List<Message.Hints> pages = overhear(Message.Hints.class);
        outsider.isJournalStalled = true;
        deliver(c, outsider, new Message.TakeHints(List.of(FOR_C)));
        deliver(c, outsider, new Message.TakeHints(List.of(FOR_C)));
        letTheDiskWork(outsider);
        assertEquals(List.of(new Message.Hints(List.of()), new Message.Hints(List.of())), pages);
        assertEquals(0, outsider.status().hints());
    }

    @Test
    void aReplicaReleasesAHintOnlyWhenItHasForcedTheRow() {
        deliver(a, outsider, new Message.KeepHint(7, FOR_C, CART, MILK));
        c.isJournalStalled = true;
        settle();
        assertEquals(1, outsider.status().hints());
        c.restart();
        c.mend();
        settle();
        assertEquals(1, c.status().keys());
    }

    @Test
    void aRowIsAcknowledgedOnlyWhenItIsForced() {
        List<Message.Merged> answers = overhear(Message.Merged.class);
        b.isJournalStalled = true;
        deliver(a, b, new Message.Merge(7, CART, MILK));
        deliver(a, b, new Message.Merge(8, CART, MILK));
        assertEquals(List.of(), answers);
        letTheDiskWork(b);
        assertEquals(List.of(new Message.Merged(7), new Message.Merged(8)), answers);
    }

    @Test
    void theNextPageIsPulledWhenTheLastOneIsForced() {
        cluster.cutOff(c);
        putKeys(a, 2, "a", "b", "c", "d", "e");
        c.isJournalStalled = true;
        List<Message.Pull> pulls = overhear(Message.Pull.class);
        // Each report may begin a pull of its own.
        cluster.loss =
                (_, _, message) ->
                        !pulls.isEmpty()
                                && (message instanceof Message.Compare
                                        || message instanceof Message.Compared);
        await(() -> !pulls.isEmpty());
        time.pass(100);
        assertEquals(1, pulls.size());
        letTheDiskWork(c);
        assertEquals(5, c.status().keys());
    }

    @Test
    void aWalkGoesOnWhenItsLastPageIsForced() {
        putKeys(a, 3, "a", "b", "c", "d", "e");
        List<Message.Walked> pages = overhear(Message.Walked.class);
        c.crash();
        cluster.replace(c);
        await(() -> !pages.isEmpty());
        outsider.isJournalStalled = true;
        time.pass(1_000);
        assertEquals(1, pages.size());
        letTheDiskWork(outsider);
        await(outsider::serves);
    }

    @Test
    void aNewRingIsComparedAsSoonAsItIsForced() {
        settle();
        cluster.loss = (_, _, _) -> true;
        List<Message.Compare> asked = overhear(Message.Compare.class);
        a.isJournalStalled = true;
        Ring next = cluster.ring.after(new RingChange.Follow(), List.of(a.id, b.id), Zones.NONE);
        a.post(new Arrival.AroundRing(new Surroundings.RingIs(next)));
        time.pass(50);
        assertEquals(List.of(), asked);
        letTheDiskWork(a);
        assertEquals(2, asked.size());
    }

    @Test
    void aScrubGoesOnWhenTheRottenRowIsGone() {
        put(a, 3, "milk");
        a.rot(CART);
        a.isJournalStalled = true;
        tryGet(a, 1);
        long entries = a.disk.lastIndex();
        time.pass(1_000);
        letTheDiskWork(a);
        assertTrue(a.disk.lastIndex() - entries < 10, "the row is dropped again and again");
        assertAllComeTo("milk");
    }

    @Test
    void aReplicaServesOnlyWhenItsJoinIsForced() {
        put(a, 3, "milk");
        c.tearJournal(0);
        await(
                () ->
                        c.status().condition() == Condition.JOINING
                                && c.count(RingStatus.Count.WALKS) == 1);
        c.isJournalStalled = true;
        settle();
        assertEquals(2, c.count(RingStatus.Count.WALKS));
        assertEquals(Condition.JOINING, c.status().condition());
        letTheDiskWork(c);
        assertEquals(Condition.SERVING, c.status().condition());
    }
}
