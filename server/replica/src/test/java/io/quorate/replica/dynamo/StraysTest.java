package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.dynamo.api.ClockReport;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;

import java.util.List;

/** A replica a with a value whose dot is not in its clock, and its only peer b. */
class StraysTest extends ScriptedRingFixture {

    private static final RingLimits NO_GAPS =
            new RingLimits(2, 1 << 20, 0, 1 << 20, 1 << 20, 1 << 20);
    private static final ClockReport CALM = report(ReplicaCondition.SERVING, DotSet.NONE);
    private static final Dot OTHER = Dot.first(1, 7);

    StraysTest() {
        beginIsolated(2, NO_GAPS);
    }

    private void leaveAStray() {
        deliver(b, a, new RingMessage.Merge(1, CART, MILK));
        assertEquals(DotSet.of(DOT), a.clock().strays());
    }

    private boolean isAdopted() {
        return a.clock().seen().covers(DOT);
    }

    @Test
    void aStrayThatNoPeerHasJoinsTheClock() {
        leaveAStray();
        keepReporting(2_000, CALM, b);
        assertTrue(isAdopted());
        assertEquals(DotSet.NONE, a.clock().strays());
    }

    @Test
    void aStrayThatAPeerHasIsLeftToAntiEntropy() {
        leaveAStray();
        keepReporting(2_000, report(ReplicaCondition.SERVING, DotSet.of(DOT)), b);
        assertFalse(isAdopted());
    }

    @Test
    void noStrayIsAdoptedDuringAWalk() {
        leaveAStray();
        DotSet pruned = DotSet.of(OTHER);
        keepReporting(
                2_000,
                new ClockReport(ReplicaCondition.SERVING, pruned, pruned, 0, true, DotSet.NONE),
                b);
        assertFalse(isAdopted());
    }

    @Test
    void aLeaverAdoptsNoStray() {
        leaveAStray();
        cluster.hasDirectory = false;
        cluster.ring = cluster.ring.after(new RingChange.Follow(), List.of(b.id), Zones.NONE);
        deliver(b, a, new RingMessage.NewRing(cluster.ring));
        keepReporting(2_000, CALM, b);
        assertFalse(isAdopted());
    }

    @Test
    void aScrubForAWalkNeitherAdoptsNorForgetsAStray() {
        deliver(b, a, new RingMessage.Compared(report(ReplicaCondition.SERVING, DotSet.of(DOT))));
        leaveAStray();
        assertEquals(
                1,
                responds(
                                RingMessage.FullSyncResponse.class,
                                b,
                                a,
                                new RingMessage.FullSyncRequest(1, Bytes.EMPTY))
                        .size());
        assertFalse(isAdopted());
        assertEquals(DotSet.of(DOT), a.clock().strays());
    }

    @Test
    void aStrayThatComesBehindTheScrubIsNotForgotten() {
        for (int key = 0; key < 20; key++) putKeys(a, 1, "k" + key);
        leaveAStray();
        deliver(b, a, new RingMessage.Compared(CALM));
        await(this::isAdopted);
        deliver(b, a, new RingMessage.Merge(2, Bytes.utf8("a"), row(OTHER, 4)));
        await(() -> a.count(RingStatus.Count.SCRUBS) == 1);
        time.advance(5);
        assertTrue(a.clock().strays().covers(OTHER));
    }

    @Test
    void aReplicaWithoutStraysDoesNotScrubForThem() {
        keepReporting(2_000, CALM, b);
        assertEquals(0, a.count(RingStatus.Count.SCRUBS));
    }

    @Test
    void aClockWithoutRoomForStraysDoesNotScrubForThem() {
        deliver(b, a, closed(scattered(RowCodec.RUNS_MAX / 4)));
        leaveAStray();
        keepReporting(2_000, CALM, b);
        assertEquals(0, a.count(RingStatus.Count.SCRUBS));
    }

    @Test
    void aStrayKeepsGapsOpenBeforeItIsForced() {
        a.isJournalStalled = true;
        deliver(b, a, new RingMessage.Merge(1, CART, row(Dot.first(0, 1), 4)));
        a.fillDisk(); // so that no scrub adopts it
        keepReporting(10_000, CALM, b, c, outsider);
        a.clearFaults();
        time.advance(100);
        assertEquals(DotSet.NONE, a.clock().closed());
    }
}
