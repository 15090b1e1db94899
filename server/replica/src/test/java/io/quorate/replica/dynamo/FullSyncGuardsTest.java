package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RowPage;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** A joining replica a, and the pages that its only peer b shows it. */
class FullSyncGuardsTest extends ScriptedRingFixture {

    private static final RingMessage REPORT =
            new RingMessage.Compared(report(ReplicaCondition.SERVING, DotSet.of(DOT)));
    private static final Optional<Bytes> MORE = Optional.of(Bytes.utf8("more"));

    FullSyncGuardsTest() {
        beginIsolated(2, SMALL_PAGES);
        startJoining(a);
    }

    /** Returns the id of the first question. */
    private long beginWalk() {
        return responds(RingMessage.FullSyncRequest.class, b, a, REPORT).getFirst().id();
    }

    private List<RingMessage.FullSyncRequest> show(long id, RowPage page) {
        return responds(
                RingMessage.FullSyncRequest.class,
                b,
                a,
                new RingMessage.FullSyncResponse(id, page, DotSet.NONE));
    }

    private static RowPage empty(Optional<Bytes> next, DotSet seen) {
        return new RowPage(new TreeMap<>(), next, seen);
    }

    @Test
    void onlyTheResponseToTheOpenRequestCounts() {
        long id = beginWalk();
        show(id - 1, page(MILK));
        assertFalse(a.serves());
        show(id, page(MILK));
        assertTrue(a.serves());
    }

    @Test
    void aFullDiskTakesNoPageAndBeginsNoFullSync() {
        long id = beginWalk();
        a.fillDisk();
        show(id, page(MILK));
        settle();
        assertEquals(0, a.status().keys());
        assertEquals(List.of(), responds(RingMessage.FullSyncRequest.class, b, a, REPORT));
    }

    @Test
    void aRowThatDoesNotFitEndsTheFullSync() {
        show(beginWalk(), page(row(DOT, 7 << 20)));
        assertFalse(a.serves());
    }

    @Test
    void aPeerThatHasLostWritesMeanwhileEndsTheFullSync() {
        long second = show(beginWalk(), empty(MORE, DotSet.of(DOT))).getFirst().id();
        show(second, empty(Optional.empty(), DotSet.NONE));
        assertFalse(a.serves());
    }

    @Test
    void theClockIsThatOfThePeerAtTheStart() {
        long second = show(beginWalk(), empty(MORE, DotSet.of(DOT))).getFirst().id();
        show(second, empty(Optional.empty(), DotSet.of(DOT).with(DOT.next())));
        assertEquals(DotSet.of(DOT), a.clock().seen());
    }

    @Test
    void aFullSyncThatWasGivenUpAsksNoMore() {
        long id = beginWalk();
        a.isJournalStalled = true;
        show(id, new RowPage(page(MILK).rows(), MORE, DotSet.of(DOT)));
        Ring without = cluster.ring.after(new RingChange.Follow(), List.of(a.id), Zones.NONE);
        deliver(
                b,
                a,
                new RingMessage.NewRing(
                        without.after(new RingChange.Left(1), List.of(a.id), Zones.NONE)));
        time.advance(2_000);
        List<RingMessage.FullSyncRequest> asked = capture(RingMessage.FullSyncRequest.class);
        a.isJournalStalled = false;
        time.advance(100);
        assertEquals(List.of(), asked);
    }
}
