package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Report;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** When a replica may close the gaps of its past incarnations, and when a leaver may go. */
class GapGuardsTest extends ScriptedScene {

    private static final Report CALM = report(Condition.SERVING, Dots.NONE);

    /** Whether a closes its gaps, while b reports this and the others have nothing. */
    private boolean closesWith(Optional<Report> ofB) {
        for (int i = 0; i < 40; i++) {
            ofB.ifPresent(report -> deliver(b, a, new Message.Compared(report)));
            deliver(c, a, new Message.Compared(CALM));
            deliver(outsider, a, new Message.Compared(report(Condition.OUTSIDE, Dots.NONE)));
            time.pass(300);
        }
        return !a.clock().closed().isEmpty();
    }

    @Test
    void gapsCloseWhenEveryMemberKeepsSayingThatItHasNoneOfTheirWrites() {
        deliver(b, a, new Message.Compared(CALM));
        assertFalse(closesWith(Optional.empty()));
        assertTrue(closesWith(Optional.of(CALM)));
    }

    @Test
    void aJoiningPeerKeepsThemOpen() {
        assertFalse(closesWith(Optional.of(report(Condition.JOINING, Dots.NONE))));
    }

    @Test
    void aPeerWithWritesBeyondItsClockKeepsThemOpen() {
        assertFalse(
                closesWith(
                        Optional.of(
                                new Report(
                                        Condition.SERVING,
                                        Dots.NONE,
                                        Dots.NONE,
                                        0,
                                        false,
                                        Dots.NONE))));
    }

    @Test
    void aPeerWithAWriteInAGapKeepsThemOpen() {
        assertFalse(closesWith(Optional.of(report(Condition.SERVING, Dots.of(Dot.first(0, 1))))));
    }

    @Test
    void aHintAtThisReplicaKeepsThemOpen() {
        deliver(b, a, new Message.KeepHint(1, FOR_C, CART, MILK));
        assertFalse(closesWith(Optional.of(CALM)));
    }

    @Test
    void aLeaverStaysWhileANewcomerStillJoins() {
        lose(Message.Walked.class);
        cluster.replace(c);
        settle();
        assertEquals(List.of(c.id), cluster.ring.at(Ring.Stage.LEAVING));
    }

    @Test
    void aLeaverStaysWhileNoReplicaServes() {
        begin(3, SMALL_PAGES);
        lose(Message.Walked.class);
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
        List<Condition> said = new ArrayList<>();
        for (RingNode leaver : List.of(b, c)) {
            deliver(a, leaver, new Message.NewRing(next));
            said.add(
                    answers(Message.Compared.class, a, leaver, new Message.Compare(CALM))
                            .getFirst()
                            .report()
                            .condition());
        }
        assertEquals(List.of(Condition.LEAVING, Condition.JOINING), said);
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
            assertAllComeTo("milk");
        }
    }
}
