package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.BudgetShare;
import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.dynamo.api.RingMemory;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RowPage;
import io.quorate.core.store.Store;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** What a replica stores of the rows that it is sent, and what it has no room for. */
class MergeLimitsTest extends ScriptedRingFixture {

    private static final Row DELETE =
            Row.of(new Sibling(DOT.next(), 0, Optional.empty()), DotSet.of(DOT));

    private boolean acknowledges(Bytes key, Row row) {
        return !responds(RingMessage.Merged.class, b, a, new RingMessage.Merge(1, key, row))
                .isEmpty();
    }

    private static Row siblings(int firstLife, int count) {
        List<Sibling> all =
                IntStream.range(firstLife, firstLife + count)
                        .mapToObj(life -> new Sibling(Dot.first(1, life), 0, Optional.of(CART)))
                        .toList();
        return new Row(all, DotSet.NONE).fill(DotSet.NONE);
    }

    /** Says that some writes were all superseded, and that nothing is left of their keys. */
    private static RingMessage superseded(Map<Dot, Bytes> writes) {
        DotSet dots = DotSet.NONE;
        for (Dot dot : writes.keySet()) dots = dots.with(dot);
        return new RingMessage.Missing(
                new TreeMap<>(writes),
                new RowPage(new TreeMap<>(), Optional.empty(), dots),
                DotSet.NONE);
    }

    @Test
    void theClockTakesAPulledWriteThatLeavesNoRow() {
        deliver(b, a, superseded(Map.of(DOT, CART)));
        assertEquals(DotSet.of(DOT), a.clock().seen());
    }

    @Test
    void aDeleteLeavesAConcurrentSiblingAlone() {
        assertTrue(acknowledges(CART, MILK));
        assertTrue(
                acknowledges(
                        CART,
                        Row.of(new Sibling(Dot.first(2, 1), 0, Optional.empty()), DotSet.NONE)));
        assertEquals(MILK.values(), a.rows().row(CART).values());
    }

    @Test
    void theKeyCountsTowardTheSizeOfARow() {
        assertFalse(acknowledges(Bytes.wrap(new byte[1_000]), row(DOT, (7 << 20) - 500)));
        assertEquals(1, a.count(RingStatus.Count.ROWS_TOO_LARGE));
    }

    @Test
    void noRowIsStoredWithMoreSiblingsThanCanBeReadBack() {
        assertTrue(acknowledges(CART, siblings(1, RowCodec.SIBLINGS_MAX)));
        assertFalse(acknowledges(CART, MILK));
        assertEquals(RowCodec.SIBLINGS_MAX, a.rows().row(CART).siblings().size());
    }

    @Test
    void noClockIsStoredWithMoreRunsThanCanBeReadBack() {
        deliver(b, a, closed(scattered(RowCodec.RUNS_MAX)));
        assertEquals(DotSet.NONE, a.clock().seen());
    }

    @Test
    void aWriteIsRefusedIfTheClockHasNoRoomForItsDot() {
        beginIsolated(1, SMALL_PAGES);
        // The newest 64 closed runs count twice.
        deliver(b, a, closed(scattered(RowCodec.RUNS_MAX - 64)));
        assertRefused(RingReply.Reason.SIBLINGS_FULL, tryPut(a, 1, "milk"));
        assertEquals(List.of(), stored(a));
    }

    @Test
    void aPulledPageIsMergedOnlyUntilAPageOfStoredRowsIsRead() {
        SortedMap<Dot, Bytes> writes = new TreeMap<>();
        for (int life = 1; life <= 3; life++) {
            Bytes key = Bytes.utf8("k" + life);
            done(call(a, write(1, key, "x".repeat(600_000), BLIND)));
            writes.put(Dot.first(1, life), key);
        }
        deliver(b, a, superseded(writes));
        assertEquals(2, a.clock().seen().intersect(DotSet.ofSeat(1)).size());
    }

    @Test
    void aReplicaWhoseDiskIsFarBehindTakesNeitherValuesNorDeletes() {
        cluster.memory =
                () ->
                        new RingMemory(
                                BudgetShare.of(1 << 10),
                                BudgetShare.of(1 << 25),
                                BudgetShare.of(1 << 25));
        a.restart();
        time.advance(50);
        a.isJournalStalled = true;
        List<RingMessage.Merged> acknowledged = capture(RingMessage.Merged.class);
        deliver(b, a, new RingMessage.Merge(1, CART, row(DOT, 1 << 12)));
        deliver(b, a, new RingMessage.Merge(2, CART, row(Dot.first(2, 1), 4)));
        deliver(b, a, new RingMessage.Merge(3, CART, DELETE));
        a.clearFaults();
        time.advance(100);
        assertEquals(List.of(new RingMessage.Merged(1)), acknowledged);
    }

    @Test
    void aJoiningReplicaWithAFullDiskTakesDeletes() {
        assertTrue(acknowledges(CART, MILK));
        startJoining(a);
        a.fillDisk();
        a.disk.store.leaveFree(Store.DELETES_FREE_BYTES_MIN);
        deliver(b, a, new RingMessage.Merge(2, CART, DELETE));
        assertEquals(List.of(), stored(a));
    }

    @Test
    void anOutsiderAndADiskWithoutAReserveTakeNoDelete() {
        a.fillDisk();
        a.disk.store.leaveFree(0);
        for (RingNode member : List.of(a, outsider)) {
            long entries = member.disk.lastIndex();
            deliver(b, member, new RingMessage.Merge(1, CART, DELETE));
            assertEquals(entries, member.disk.lastIndex());
        }
    }

    @Test
    void theRowsOfOneTurnShareAJournalEntry() {
        long entries = a.disk.lastIndex();
        var first = new RingMessage.Merge(1, Bytes.utf8("first"), row(DOT.next(), 4));
        a.post(new ReplicaInput.FromPeer(b.id, new RingEnvelope(cluster.ring.version(), first)));
        deliver(b, a, new RingMessage.Merge(2, CART, MILK));
        assertEquals(2, a.status().keys());
        assertEquals(entries + 1, a.disk.lastIndex());
    }
}
