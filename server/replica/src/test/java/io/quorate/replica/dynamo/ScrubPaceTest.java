package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingStatus;

import org.junit.jupiter.api.Test;

/** When a replica scrubs, and how fast. */
class ScrubPaceTest extends ScriptedRingFixture {

    private static final long HOUR_MILLIS = 3_600_000;

    /** Less than the large rows take at the pace of a regular scrub. */
    private static final long URGENT_MILLIS = 150;

    private void putLargeRows() {
        for (int key = 0; key < 4; key++)
            done(call(a, write(1, Bytes.utf8("k" + key), "x".repeat(600_000), BLIND)));
    }

    private boolean scrubsWithin(long millis) {
        long before = a.count(RingStatus.Count.SCRUBS);
        return time.runUntil(millis, () -> a.count(RingStatus.Count.SCRUBS) > before);
    }

    /** The earlier ring comes to rest too, or it would beat through all the hours. */
    private void beAlone() {
        cluster.heal();
        beginIsolated(1, SMALL_PAGES);
        cluster.heal();
    }

    @Test
    void writesDoNotPutTheScrubOffAndAnOutsiderHasNone() {
        beAlone();
        for (int hour = 0; hour < 7; hour++) {
            putKeys(a, 1, "k" + hour);
            time.advance(HOUR_MILLIS);
        }
        assertEquals(1, a.count(RingStatus.Count.SCRUBS));
        assertEquals(0, outsider.count(RingStatus.Count.SCRUBS));
    }

    @Test
    void aRegularScrubTakesItsTime() {
        beAlone();
        putLargeRows();
        assertTrue(scrubsWithin(7 * HOUR_MILLIS));
        assertFalse(scrubsWithin(6 * HOUR_MILLIS + URGENT_MILLIS));
        assertTrue(scrubsWithin(1_000));
    }

    @Test
    void aScrubThatAWalkWaitsForHurriesEvenOnAFullDisk() {
        putLargeRows();
        a.fillDisk();
        deliver(b, a, new RingMessage.FullSyncRequest(1, Bytes.EMPTY));
        assertTrue(scrubsWithin(URGENT_MILLIS));
    }

    @Test
    void aScrubOfADamagedReplicaHurriesAndCountsOneLoss() {
        putLargeRows();
        a.corrupt(CART);
        deliver(b, a, new RingMessage.Merge(1, CART, MILK));
        assertTrue(scrubsWithin(URGENT_MILLIS));
        assertEquals(1, a.count(RingStatus.Count.LOSSES));
    }

    @Test
    void aScrubForStraysHurries() {
        beginIsolated(2, new RingLimits(2, 1 << 20, 0, 1 << 20, 1 << 20, 1 << 20));
        putLargeRows();
        deliver(b, a, new RingMessage.Merge(1, CART, MILK));
        deliver(b, a, new RingMessage.Compared(report(ReplicaCondition.SERVING, DotSet.NONE)));
        await(() -> a.clock().seen().covers(DOT));
        assertTrue(scrubsWithin(URGENT_MILLIS));
    }

    @Test
    void onlyTheFirstPageOfAWalkWaitsForAScrub() {
        assertEquals(
                1,
                responds(
                                RingMessage.FullSyncResponse.class,
                                b,
                                a,
                                new RingMessage.FullSyncRequest(1, CART))
                        .size());
        assertEquals(0, a.count(RingStatus.Count.SCRUBS));
    }
}
