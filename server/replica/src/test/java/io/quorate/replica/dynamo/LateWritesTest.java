package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.RingEffect;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.core.dynamo.api.RowTotals;
import io.quorate.core.dynamo.api.StoreEdit;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.StoreBatch;
import io.quorate.replica.dynamo.sim.RingDisk;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Writes that arrive after later ones, and deletes where the last writer wins. */
class LateWritesTest extends RingFixture {

    private static final RingSettings LAST_WRITER =
            new RingSettings(3, 2, 2, RingSettings.Conflict.LAST_WRITER_WINS);

    @Test
    void aPutThatWaitedThroughAPauseIsRefused() {
        begin(3, LAST_WRITER, RingLimits.defaults());
        assertRefused(
                RingReply.Reason.TOO_FEW_REPLICAS, overtaken(write(2, CART, "given up", BLIND)));
        assertAllConvergeTo("acknowledged");
    }

    @Test
    void aDeleteThatWaitedThroughAPauseIsRefused() {
        var delete =
                RingValues.write(
                        CART, Optional.empty(), BLIND, RingRequest.QuorumMode.REPLICAS, options(2));
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, overtaken(delete));
        assertAllConvergeTo("acknowledged");
    }

    /** The reply to a write that waits at a while another one is done at b. */
    private RingReply overtaken(RingRequest.Write write) {
        List<RingReply> replies = new ArrayList<>();
        a.isPaused = true;
        a.call(write, replies::add);
        time.advance(2_000);
        put(b, 2, "acknowledged");
        a.clearFaults();
        await(() -> !replies.isEmpty());
        return replies.getFirst();
    }

    @Test
    void aForwardedPutThatWaitedAtItsCoordinatorIsRefused() {
        begin(4, LAST_WRITER, RingLimits.defaults());
        cluster.loss =
                (_, to, message) -> {
                    if (message instanceof RingMessage.Coordinate) to.isPaused = true;
                    return false;
                };
        assertInstanceOf(RingReply.Unknown.class, tryPut(cluster.nodes.getLast(), 2, "given up"));
        assertTrue(a.isPaused);
        put(b, 2, "acknowledged");
        a.clearFaults();
        assertAllConvergeTo("acknowledged");
    }

    @Test
    void aWriteWithTimeLeftSurvivesAPause() {
        List<RingReply> replies = new ArrayList<>();
        a.isPaused = true;
        a.call(write(2, CART, "milk", BLIND), replies::add);
        time.advance(400);
        a.clearFaults();
        await(() -> !replies.isEmpty());
        done(replies.getFirst());
    }

    /** What the manual advises after an unknown outcome: the same write with the same context. */
    @Test
    void aRepeatedWriteAndItsLateFirstAttemptUndoNoOtherWrite() {
        begin(4, RingLimits.defaults());
        RingNode outside = cluster.nodes.getLast();
        Bytes seen = put(a, 3, "milk");
        var delete =
                RingValues.write(
                        CART, Optional.empty(), seen, RingRequest.QuorumMode.REPLICAS, options(2));
        List<RingMessage.Coordinate> inTheNetwork = capture(RingMessage.Coordinate.class);
        lose(RingMessage.Coordinate.class);
        assertInstanceOf(RingReply.Unknown.class, call(outside, delete));
        cluster.heal();
        done(call(b, delete));
        put(b, 3, "tea");
        deliver(outside, a, inTheNetwork.getFirst());
        assertAllConvergeTo("tea");
    }

    @Test
    void aDeleteBeatsAnEarlierValueThatItHasNotSeen() {
        begin(3, LAST_WRITER, RingLimits.defaults());
        cluster.cutOff(c);
        put(a, 2, "old");
        put(c, 1, "new");
        delete(c, 1);
        cluster.heal();
        assertEquals(List.of(), get(c, 3));
        assertEquals(List.of(), range(a, 3));
        assertAllConvergeTo();
        assertEquals(List.of(), c.rows().tombstones(Bytes.EMPTY));
    }

    @Test
    void aValueBeatsAnEarlierDeleteThatItHasNotSeen() {
        begin(3, LAST_WRITER, RingLimits.defaults());
        cluster.cutOff(c);
        delete(c, 1);
        time.advance(10);
        put(a, 2, "new");
        assertAllConvergeTo("new");
    }

    @Test
    void aDeleteStaysUntilNoEarlierValueCanCome() {
        begin(3, LAST_WRITER, TIGHT);
        cluster.cutOff(c);
        put(a, 2, "old");
        time.advance(10);
        delete(c, 1);
        settle();
        assertAllConvergeTo();
    }

    @Test
    void aRowOfAnEarlierReleaseWithADeleteBesideAnEarlierValueCountsAsDeleted() {
        begin(3, LAST_WRITER, RingLimits.defaults());
        var value = new Sibling(Dot.first(1, 1), 5, Optional.of(Bytes.utf8("old")));
        var delete = new Sibling(Dot.first(2, 1), 6, Optional.empty());
        for (RingNode replica : cluster.replicas())
            restartWith(replica, new Row(List.of(value, delete), DotSet.NONE));
        time.advance(10);
        assertEquals(List.of("old"), stored(a));
        lose(RingMessage.Merge.class);
        b.isJournalStalled = true;
        assertEquals(List.of(), get(b, 1));
        b.restart();
        b.clearFaults();
        assertAllConvergeTo();
    }

    /** Stores a row as it is, without a merge. */
    private void restartWith(RingNode replica, Row row) {
        RingMetadata first = RingMetadata.initial(cluster.ring, replica.id);
        var clock = new NodeClock(row.dots(), DotSet.NONE, DotSet.NONE, DotSet.NONE, DotSet.NONE);
        var metadata =
                new RingMetadata(
                        first.ring(),
                        first.dataState(),
                        clock,
                        RowTotals.of(CART, row),
                        first.backlog());
        var store = new MemoryStore();
        StoreBatch batch = store.batch();
        RedoRecord.replay(
                0,
                RedoRecord.encode(
                        new RingEffect.Persist(List.of(new StoreEdit.SetRow(CART, row)), metadata),
                        -1),
                batch);
        store.write(batch);
        store.flush();
        replica.restartOn(new RingDisk(store));
    }
}
