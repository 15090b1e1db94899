package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.ClockReport;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.placement.Zones;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** When a replica may close the gaps of its past incarnations, and when a leaver may go. */
class GapGuardsTest extends ScriptedRingFixture {

    private static final ClockReport CALM = report(ReplicaCondition.SERVING, DotSet.NONE);

    /** Whether a closes its gaps, while b reports this and the others have nothing. */
    private boolean closesWith(Optional<ClockReport> ofB) {
        for (int i = 0; i < 40; i++) {
            ofB.ifPresent(report -> deliver(b, a, new RingMessage.Compared(report)));
            deliver(c, a, new RingMessage.Compared(CALM));
            deliver(
                    outsider,
                    a,
                    new RingMessage.Compared(report(ReplicaCondition.OUTSIDE, DotSet.NONE)));
            time.advance(300);
        }
        return !a.clock().closed().isEmpty();
    }

    @Test
    void gapsCloseWhenEveryMemberKeepsSayingThatItHasNoneOfTheirWrites() {
        deliver(b, a, new RingMessage.Compared(CALM));
        assertFalse(closesWith(Optional.empty()));
        assertTrue(closesWith(Optional.of(CALM)));
    }

    @Test
    void aJoiningPeerKeepsThemOpen() {
        assertFalse(closesWith(Optional.of(report(ReplicaCondition.JOINING, DotSet.NONE))));
    }

    @Test
    void aPeerWithWritesBeyondItsClockKeepsThemOpen() {
        assertFalse(
                closesWith(
                        Optional.of(
                                new ClockReport(
                                        ReplicaCondition.SERVING,
                                        DotSet.NONE,
                                        DotSet.NONE,
                                        0,
                                        false,
                                        DotSet.NONE))));
    }

    @Test
    void aPeerWithAWriteInAGapKeepsThemOpen() {
        assertFalse(
                closesWith(
                        Optional.of(report(ReplicaCondition.SERVING, DotSet.of(Dot.first(0, 1))))));
    }

    @Test
    void aHintAtThisReplicaKeepsThemOpen() {
        deliver(b, a, new RingMessage.KeepHint(1, FOR_C, CART, MILK));
        assertFalse(closesWith(Optional.of(CALM)));
    }

    @Test
    void aLeaverStaysWhileANewcomerStillJoins() {
        lose(RingMessage.FullSyncResponse.class);
        cluster.replace(c);
        settle();
        assertEquals(List.of(c.id), cluster.ring.at(Ring.Stage.LEAVING));
    }

    @Test
    void aLeaverStaysWhileNoReplicaServes() {
        begin(3, SMALL_PAGES);
        lose(RingMessage.FullSyncResponse.class);
        startJoining(a);
        startJoining(b);
        cluster.members.remove(c.id);
        cluster.announce();
        settle();
        assertEquals(List.of(c.id), cluster.ring.at(Ring.Stage.LEAVING));
    }

    @Test
    void aLeaverSaysWhetherItHasAllRows() {
        startJoining(c);
        Ring next = cluster.ring.after(new RingChange.Follow(), List.of(a.id), Zones.NONE);
        cluster.ring = next;
        List<ReplicaCondition> said = new ArrayList<>();
        for (RingNode leaver : List.of(b, c)) {
            deliver(a, leaver, new RingMessage.NewRing(next));
            said.add(
                    responds(RingMessage.Compared.class, a, leaver, new RingMessage.Compare(CALM))
                            .getFirst()
                            .report()
                            .condition());
        }
        assertEquals(List.of(ReplicaCondition.LEAVING, ReplicaCondition.JOINING), said);
    }

    @Test
    void aNewcomerThatHasWalkedOneCompleteHolderGivesUpAnother() {
        for (boolean isRemoved : List.of(false, true)) {
            begin(3, new RingSettings(2, 1, 1, RingSettings.Conflict.SIBLINGS), SMALL_PAGES);
            put(a, 2, "milk");
            cluster.hasDirectory = false;
            a.crash();
            cluster.replace(a);
            if (isRemoved) cluster.replace(b);
            cluster.hasDirectory = true;
            assertAllConvergeTo("milk");
        }
    }
}
