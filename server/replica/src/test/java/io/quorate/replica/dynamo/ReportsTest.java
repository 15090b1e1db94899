package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.ClockReport;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.placement.Zones;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.List;

/** What a replica reports, when it asks for reports, and what it does about them. */
class ReportsTest extends ScriptedRingFixture {

    private static final ClockReport CALM = report(ReplicaCondition.SERVING, DotSet.NONE);

    private ClockReport reportOf(RingNode member) {
        return responds(RingMessage.Compared.class, c, member, new RingMessage.Compare(CALM))
                .getFirst()
                .report();
    }

    /** Returns the clock that all replicas then have. */
    private DotSet comeToRest() {
        cluster.heal();
        settle();
        cluster.loss = (_, _, _) -> true;
        return a.clock().seen();
    }

    private boolean comparesAfter(ClockReport ofB) {
        List<RingMessage.Compare> asked = capture(RingMessage.Compare.class);
        deliver(b, a, new RingMessage.Compared(ofB));
        time.advance(2_000);
        return !asked.isEmpty();
    }

    @Test
    void aReplicaComparesUntilItsPeerServesAndHasTheSameClockAndDigest() {
        DotSet seen = comeToRest();
        assertTrue(comparesAfter(report(ReplicaCondition.JOINING, seen)));
        assertTrue(comparesAfter(CALM));
        assertFalse(comparesAfter(report(ReplicaCondition.SERVING, seen)));
        assertTrue(
                comparesAfter(
                        new ClockReport(
                                ReplicaCondition.SERVING,
                                seen,
                                DotSet.NONE,
                                1,
                                true,
                                DotSet.NONE)));
    }

    @Test
    void aReplicaComparesWhileItKeepsAHint() {
        DotSet seen = comeToRest();
        deliver(b, a, new RingMessage.KeepHint(1, FOR_C, CART, MILK));
        assertTrue(comparesAfter(report(ReplicaCondition.SERVING, seen)));
    }

    @Test
    void linksThatKeepOpeningDoNotPutAComparisonOff() {
        comeToRest();
        List<RingMessage.Compare> asked = capture(RingMessage.Compare.class);
        for (int link = 0; link < 10; link++) {
            a.post(new ReplicaInput.PeerConnected(b.id, 1, cluster.version));
            time.advance(5);
        }
        assertFalse(asked.isEmpty());
    }

    @Test
    void nobodyIsAskedUnderARingThatIsNotForced() {
        comeToRest();
        a.isJournalStalled = true;
        List<RingMessage.Compare> asked = capture(RingMessage.Compare.class);
        Ring next = cluster.ring.after(new RingChange.Follow(), List.of(a.id, b.id), Zones.NONE);
        deliver(b, a, new RingMessage.NewRing(next));
        a.post(new ReplicaInput.PeerConnected(b.id, 1, cluster.version));
        time.advance(2_000);
        assertEquals(List.of(), asked);
    }

    @Test
    void aPeerIsRemindedOfWhatItHasReportedUntilItJoins() {
        deliver(c, a, new RingMessage.Compared(report(ReplicaCondition.SERVING, DotSet.of(DOT))));
        assertEquals(DotSet.of(DOT), reportOf(a).reportedByReceiver());
        deliver(c, a, new RingMessage.Compared(report(ReplicaCondition.JOINING, DotSet.NONE)));
        assertEquals(DotSet.NONE, reportOf(a).reportedByReceiver());
    }

    @Test
    void anOutsiderSaysThatItIsOutside() {
        assertEquals(ReplicaCondition.OUTSIDE, reportOf(outsider).condition());
    }

    @Test
    void aPeerThatHasPrunedWhatThisReplicaLacksIsWalked() {
        var pruned =
                new ClockReport(
                        ReplicaCondition.SERVING,
                        DotSet.of(DOT),
                        DotSet.of(DOT),
                        0,
                        true,
                        DotSet.NONE);
        assertEquals(
                1,
                responds(RingMessage.FullSyncRequest.class, b, a, new RingMessage.Compared(pruned))
                        .size());
    }

    @Test
    void aPullGoesOnAfterAPageOfClosedGaps() {
        deliver(
                b,
                a,
                new RingMessage.Compared(report(ReplicaCondition.SERVING, scattered(1).with(DOT))));
        assertEquals(
                List.of(new RingMessage.Pull(DotSet.of(DOT))),
                responds(RingMessage.Pull.class, b, a, closed(scattered(1))));
    }

    @Test
    void aHintAtAnOutsiderKeepsGapsOpen() {
        deliver(b, outsider, new RingMessage.KeepHint(1, FOR_C, CART, MILK));
        cluster.loss = (_, _, message) -> message instanceof RingMessage.HintsWait;
        settle();
        assertEquals(DotSet.NONE, a.clock().closed());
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
        deliver(c, a, new RingMessage.NewRing(cluster.ring));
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
