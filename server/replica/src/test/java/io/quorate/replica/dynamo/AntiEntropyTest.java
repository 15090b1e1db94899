package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Replicas come to agree without any read. */
class AntiEntropyTest extends RingFixture {

    @Test
    void bothSidesOfAPartitionHealToExactSiblings() {
        Bytes milk = put(a, 3, "milk");
        cluster.cutOff(a);
        put(a, 1, "eggs", milk);
        delete(b, 2);
        cluster.cutOff(c);
        put(c, 1, "tea");
        assertAllConvergeTo("eggs", "tea");
    }

    @Test
    void aDeleteSpreadsByItsDotAndLeavesNothing() {
        put(a, 3, "milk");
        settle();
        cluster.cutOff(c);
        delete(a, 2);
        settle();
        assertEquals(1, a.status().changes());
        assertAllConvergeTo();
        assertEquals(0, c.count(RingStatus.Count.WALKS));
        for (RingNode each : cluster.nodes) assertEquals(Row.NONE, each.rows().row(CART));
    }

    @Test
    void theContextOfOneKeySaysNothingOfAnother() {
        cluster.cutOff(a);
        put(a, 1, "milk");
        cluster.heal();
        putKeys(a, 3, "other");
        assertAllConvergeTo("milk");
    }

    @Test
    void theClockTakesOnlyTheDotsOfEachPage() {
        cluster.cutOff(a);
        for (int key = 0; key < 260; key++) putKeys(a, 1, "key " + key);
        put(a, 1, "milk");
        cluster.heal();
        await(() -> b.status().keys() > 0);
        b.restart();
        assertAllConvergeTo("milk");
        assertEquals(261, b.status().keys());
    }

    @Test
    void changesStayUntilEveryReplicaHasSyncedThem() {
        c.isJournalStalled = true;
        put(a, 2, "milk");
        settle();
        assertEquals(1, a.status().changes());
        assertEquals(
                List.of(0L, 1L), a.status().peers().stream().map(RingStatus.Peer::lacks).toList());
        c.clearFaults();
        settle();
        assertEquals(0, a.status().changes());
    }

    @Test
    void aReplicaThatLostItsClaimWalksAndKeepsItsSoleCopies() {
        begin(3, TIGHT);
        put(a, 3, "milk");
        cluster.cutOff(c);
        delete(a, 2);
        putKeys(a, 2, "a", "d", "e");
        putKeys(c, 1, "sole");
        settle();
        assertEquals(Row.NONE, a.rows().row(CART));
        assertAllConvergeTo();
        for (RingNode each : cluster.nodes)
            assertEquals(List.of("a", "d", "e", "sole"), range(each, 1));
    }

    @Test
    void aDeletedValueCannotSlipInBehindAFullSync() {
        begin(3, TIGHT);
        List<RingMessage.Merge> rows = capture(RingMessage.Merge.class);
        cluster.cutOff(c);
        put(a, 2, "milk");
        delete(a, 2);
        putKeys(a, 2, "d", "e", "f", "g", "h");
        settle();
        cluster.heal();
        await(() -> c.status().keys() > 0);
        deliver(b, c, rows.getFirst());
        await(() -> c.count(RingStatus.Count.WALKS) > 0);
        assertEquals(List.of(), stored(c));
    }

    /** VerneMQ 2538. */
    @Test
    void aLoneReplicaPrunesToo() {
        begin(3, new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS), RingLimits.defaults());
        put(b, 1, "milk");
        delete(c, 1);
        settle();
        assertEquals(0, a.status().changes());
        assertEquals(Row.NONE, a.rows().row(CART));
    }

    @Test
    void equalClocksWithOtherValuesLeadToAFullSync() {
        Dot milk = done(tryPut(a, 3, "milk")).dot();
        deliver(a, b, new RingMessage.Merge(0, CART, new Row(List.of(), DotSet.of(milk))));
        assertAllConvergeTo();
    }
}
