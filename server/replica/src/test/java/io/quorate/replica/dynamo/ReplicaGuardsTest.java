package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.api.ClockReport;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.core.placement.Zones;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What a member does not do while it is outside, joining, corrupt or full. */
class ReplicaGuardsTest extends ScriptedRingFixture {

    private static final RingMessage WALK = new RingMessage.FullSyncRequest(1, Bytes.utf8("a"));
    private static final RingMessage PULL = new RingMessage.Pull(DotSet.of(DOT));
    private static final RingMessage OFFER =
            new RingMessage.Compared(report(ReplicaCondition.SERVING, DotSet.of(DOT)));

    private static RingMessage missing(Row row) {
        return new RingMessage.Missing(new TreeMap<>(Map.of(DOT, CART)), page(row), DotSet.NONE);
    }

    @Test
    void aCorruptReplicaAndAnOutsiderPassNoRowsOn() {
        assertEquals(1, responds(RingMessage.FullSyncResponse.class, b, c, WALK).size());
        assertEquals(1, responds(RingMessage.Missing.class, b, c, PULL).size());
        corrupt(c);
        for (RingNode corrupt : List.of(c, outsider)) {
            assertEquals(
                    List.of(),
                    responds(
                            RingMessage.FullSyncResponse.class,
                            b,
                            corrupt,
                            new RingMessage.FullSyncRequest(1, Bytes.utf8("z"))));
            assertEquals(List.of(), responds(RingMessage.Missing.class, b, corrupt, PULL));
        }
    }

    @Test
    void onlyAHolderMayWalk() {
        assertEquals(List.of(), responds(RingMessage.FullSyncResponse.class, outsider, c, WALK));
    }

    @Test
    void anOutsiderAndAFullDiskStoreNoRow() {
        c.fillDisk();
        for (RingNode member : List.of(c, outsider)) {
            deliver(b, member, new RingMessage.Merge(1, CART, MILK));
            deliver(b, member, missing(MILK));
            assertEquals(0, member.status().keys());
        }
    }

    @Test
    void aJoiningReplicaCoordinatesNoWrite() {
        startJoining(c);
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, tryPut(c, 1, "milk"));
    }

    @Test
    void onePageIsPulledAtATimeAndNoneToAFullDisk() {
        c.fillDisk();
        assertEquals(List.of(), responds(RingMessage.Pull.class, b, c, OFFER));
        c.clearFaults();
        assertEquals(List.of(PULL), responds(RingMessage.Pull.class, b, c, OFFER));
        assertEquals(List.of(), responds(RingMessage.Pull.class, b, c, OFFER));
    }

    @Test
    void aPulledPageHasNoMoreBytesThanTheLimit() {
        putKeys(a, 1, "first");
        put(a, 1, "x".repeat(1 << 20));
        List<RingMessage.Missing> pages =
                responds(RingMessage.Missing.class, b, a, new RingMessage.Pull(a.clock().seen()));
        assertEquals(1, pages.getFirst().changes().size());
    }

    @Test
    void aFullDiskIsNotAskedToPrune() {
        beginIsolated(1, SMALL_PAGES);
        put(a, 1, "milk");
        a.fillDisk();
        time.advance(3_000);
        assertEquals(1, a.status().changes());
    }

    @Test
    void anOutsiderComparesWithNobody() {
        List<RingMessage.Compare> asked = capture(RingMessage.Compare.class);
        cluster.replicas().forEach(RingNode::crash);
        outsider.restart();
        time.advance(3_000);
        assertEquals(List.of(), asked);
        assertEquals(List.of(), outsider.status().peers());
    }

    @Test
    void anOutsiderThatLosesEntriesReportsNoLoss() {
        outsider.tearJournal(0);
        time.advance(100);
        assertEquals(0, outsider.count(RingStatus.Count.LOSSES));
    }

    @Test
    void onlyAHolderCanShowThatThisReplicaHasLostWrites() {
        var knowsMore =
                new RingMessage.Compared(
                        new ClockReport(
                                ReplicaCondition.SERVING,
                                DotSet.NONE,
                                DotSet.NONE,
                                0,
                                true,
                                DotSet.of(DOT)));
        deliver(outsider, c, knowsMore);
        assertTrue(c.serves());
        deliver(b, c, knowsMore);
        assertFalse(c.serves());
    }

    @Test
    void anOlderRingIsNotAdopted() {
        Ring old = cluster.ring;
        Ring next = old.after(new RingChange.Follow(), List.of(a.id, b.id), Zones.NONE);
        deliver(b, a, new RingMessage.NewRing(next));
        deliver(b, a, new RingMessage.NewRing(old));
        assertEquals(next, a.status().ring());
    }

    @Test
    void aWriteIsCoordinatedForAMemberWithAnOlderRing() {
        deliver(
                b,
                a,
                new RingMessage.NewRing(
                        cluster.ring.after(
                                new RingChange.Follow(), List.of(a.id, b.id), Zones.NONE)));
        var write = RingValues.coordinate(1, CART, Optional.of(CART), 1, 1_000_000_000);

        done(responds(RingMessage.Coordinated.class, outsider, a, write).getFirst().reply());
    }

    @Test
    void aScrubOfACorruptReplicaGoesOnAfterARestart() {
        beginIsolated(1, SMALL_PAGES);
        putKeys(a, 1, "a", "b", "c", "d", "e", "f", "g", "h");
        DotSet seen = a.clock().seen();
        a.corrupt(CART);
        a.call(new RingRequest.Get(CART, RingRequest.RepairMode.BACKGROUND, options(1)), _ -> {});
        await(() -> a.status().condition() == ReplicaCondition.DAMAGED);
        time.advance(5);
        a.restart();
        await(a::awaitsRecovery);
        assertTrue(a.clock().seen().covers(seen), "a lone replica gives up its clock");
    }
}
