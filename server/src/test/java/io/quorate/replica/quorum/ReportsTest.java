package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Report;
import io.quorate.core.dynamo.RingStatus;
import io.quorate.core.placement.Zones;
import io.quorate.replica.Arrival;

import org.junit.jupiter.api.Test;

import java.util.List;

/** What a replica reports, when it asks for reports, and what it does about them. */
class ReportsTest extends ScriptedScene {

    private static final Report CALM = report(Condition.SERVING, Dots.NONE);

    private Report reportOf(RingNode member) {
        return answers(Message.Compared.class, c, member, new Message.Compare(CALM))
                .getFirst()
                .report();
    }

    /** Returns the clock that all replicas then have. */
    private Dots comeToRest() {
        cluster.heal();
        settle();
        cluster.loss = (_, _, _) -> true;
        return a.clock().seen();
    }

    private boolean comparesAfter(Report ofB) {
        List<Message.Compare> asked = overhear(Message.Compare.class);
        deliver(b, a, new Message.Compared(ofB));
        time.pass(2_000);
        return !asked.isEmpty();
    }

    @Test
    void aReplicaComparesUntilItsPeerServesAndHasTheSameClockAndDigest() {
        Dots seen = comeToRest();
        assertTrue(comparesAfter(report(Condition.JOINING, seen)));
        assertTrue(comparesAfter(CALM));
        assertFalse(comparesAfter(report(Condition.SERVING, seen)));
        assertTrue(
                comparesAfter(new Report(Condition.SERVING, seen, Dots.NONE, 1, true, Dots.NONE)));
    }

    @Test
    void aReplicaComparesWhileItKeepsAHint() {
        Dots seen = comeToRest();
        deliver(b, a, new Message.KeepHint(1, FOR_C, CART, MILK));
        assertTrue(comparesAfter(report(Condition.SERVING, seen)));
    }

    @Test
    void linksThatKeepOpeningDoNotPutAComparisonOff() {
        comeToRest();
        List<Message.Compare> asked = overhear(Message.Compare.class);
        for (int link = 0; link < 10; link++) {
            a.post(new Arrival.Met(b.id, 1, cluster.version));
            time.pass(5);
        }
        assertFalse(asked.isEmpty());
    }

    @Test
    void nobodyIsAskedUnderARingThatIsNotForced() {
        comeToRest();
        a.isJournalStalled = true;
        List<Message.Compare> asked = overhear(Message.Compare.class);
        Ring next = cluster.ring.after(new RingChange.Follow(), List.of(a.id, b.id), Zones.NONE);
        deliver(b, a, new Message.NewRing(next));
        a.post(new Arrival.Met(b.id, 1, cluster.version));
        time.pass(2_000);
        assertEquals(List.of(), asked);
    }

    @Test
    void aPeerIsRemindedOfWhatItHasReportedUntilItJoins() {
        deliver(c, a, new Message.Compared(report(Condition.SERVING, Dots.of(DOT))));
        assertEquals(Dots.of(DOT), reportOf(a).yours());
        deliver(c, a, new Message.Compared(report(Condition.JOINING, Dots.NONE)));
        assertEquals(Dots.NONE, reportOf(a).yours());
    }

    @Test
    void anOutsiderSaysThatItIsOutside() {
        assertEquals(Condition.OUTSIDE, reportOf(outsider).condition());
    }

    @Test
    void aPeerThatHasPrunedWhatThisReplicaLacksIsWalked() {
        var pruned = new Report(Condition.SERVING, Dots.of(DOT), Dots.of(DOT), 0, true, Dots.NONE);
        assertEquals(1, answers(Message.Walk.class, b, a, new Message.Compared(pruned)).size());
    }

    @Test
    void aPullGoesOnAfterAPageOfClosedGaps() {
        deliver(b, a, new Message.Compared(report(Condition.SERVING, scattered(1).with(DOT))));
        assertEquals(
                List.of(new Message.Pull(Dots.of(DOT))),
                answers(Message.Pull.class, b, a, closed(scattered(1))));
    }

    @Test
    void aHintAtAnOutsiderKeepsGapsOpen() {
        deliver(b, outsider, new Message.KeepHint(1, FOR_C, CART, MILK));
        cluster.loss = (_, _, message) -> message instanceof Message.HintsWait;
        settle();
        assertEquals(Dots.NONE, a.clock().closed());
        cluster.heal();
        settle();
        assertFalse(a.clock().closed().isEmpty());
    }

    @Test
    void aNewcomerThatHasWalkedAServingReplicaGivesUpASilentLeaver() {
        begin(3, new RingSettings(2, 1, 1, RingSettings.Conflict.SIBLINGS), SMALL_PAGES);
        put(a, 2, "milk");
        cluster.loss = (from, to, _) -> (from == a || to == a) && from != b && to != b;
        cluster.replace(a);
        settle();
        assertEquals(List.of(), cluster.ring.at(Ring.Stage.LEAVING));
    }

    @Test
    void aLeaverGivesNoOtherLeaverUp() {
        begin(3, new RingSettings(2, 1, 1, RingSettings.Conflict.SIBLINGS), SMALL_PAGES);
        a.tearJournal(0);
        settle();
        b.crash();
        c.crash();
        cluster.members.retainAll(List.of(c.id));
        cluster.ring = cluster.ring.after(new RingChange.Follow(), cluster.members, Zones.NONE);
        deliver(c, a, new Message.NewRing(cluster.ring));
        settle();
        assertEquals(List.of(a.id, b.id), cluster.ring.at(Ring.Stage.LEAVING));
    }

    @Test
    void aWalkCountsOnlyTheRowsThatItChanges() {
        cluster.heal();
        put(a, 3, "milk");
        c.tearJournal(0);
        settle();
        assertEquals(2, c.count(RingStatus.Count.WALKS));
        assertEquals(0, c.count(RingStatus.Count.ROWS_PULLED));
    }
}
