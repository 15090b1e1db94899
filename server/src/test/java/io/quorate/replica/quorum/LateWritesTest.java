package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Clock;
import io.quorate.core.dynamo.Edit;
import io.quorate.core.dynamo.Ledger;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.RingEffect;
import io.quorate.core.dynamo.RingLimits;
import io.quorate.core.dynamo.Totals;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.StoreBatch;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Writes that arrive after later ones, and deletes where the last writer wins. */
class LateWritesTest extends RingScene {

    private static final RingSettings LAST_WRITER =
            new RingSettings(3, 2, 2, RingSettings.Conflict.LAST_WRITER_WINS);

    @Test
    void aPutThatWaitedThroughAPauseIsRefused() {
        begin(3, LAST_WRITER, RingLimits.defaults());
        assertRefused(Reply.Reason.TOO_FEW_REPLICAS, overtaken(write(2, CART, "given up", BLIND)));
        assertAllComeTo("acknowledged");
    }

    @Test
    void aDeleteThatWaitedThroughAPauseIsRefused() {
        var delete =
                new Call.Write(CART, Optional.empty(), BLIND, Call.Counting.REPLICAS, terms(2));
        assertRefused(Reply.Reason.TOO_FEW_REPLICAS, overtaken(delete));
        assertAllComeTo("acknowledged");
    }

    /** The reply to a write that waits at a while another one is done at b. */
    private Reply overtaken(Call.Write write) {
        List<Reply> replies = new ArrayList<>();
        a.isPaused = true;
        a.call(write, replies::add);
        time.pass(2_000);
        put(b, 2, "acknowledged");
        a.mend();
        await(() -> !replies.isEmpty());
        return replies.getFirst();
    }

    @Test
    void aForwardedPutThatWaitedAtItsCoordinatorIsRefused() {
        begin(4, LAST_WRITER, RingLimits.defaults());
        cluster.loss =
                (_, to, message) -> {
                    if (message instanceof Message.Coordinate) to.isPaused = true;
                    return false;
                };
        assertInstanceOf(Reply.Unknown.class, tryPut(cluster.nodes.getLast(), 2, "given up"));
        assertTrue(a.isPaused);
        put(b, 2, "acknowledged");
        a.mend();
        assertAllComeTo("acknowledged");
    }

    @Test
    void aWriteWithTimeLeftSurvivesAPause() {
        List<Reply> replies = new ArrayList<>();
        a.isPaused = true;
        a.call(write(2, CART, "milk", BLIND), replies::add);
        time.pass(400);
        a.mend();
        await(() -> !replies.isEmpty());
        done(replies.getFirst());
    }

    /** What the manual advises after an unknown outcome: the same write with the same context. */
    @Test
    void aRepeatedWriteAndItsLateFirstAttemptUndoNoOtherWrite() {
        begin(4, RingLimits.defaults());
        RingNode outside = cluster.nodes.getLast();
        Bytes seen = put(a, 3, "milk");
        var delete = new Call.Write(CART, Optional.empty(), seen, Call.Counting.REPLICAS, terms(2));
        List<Message.Coordinate> inTheNetwork = overhear(Message.Coordinate.class);
        lose(Message.Coordinate.class);
        assertInstanceOf(Reply.Unknown.class, call(outside, delete));
        cluster.heal();
        done(call(b, delete));
        put(b, 3, "tea");
        deliver(outside, a, inTheNetwork.getFirst());
        assertAllComeTo("tea");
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
        assertAllComeTo();
        assertEquals(List.of(), c.rows().remains(Bytes.EMPTY));
    }

    @Test
    void aValueBeatsAnEarlierDeleteThatItHasNotSeen() {
        begin(3, LAST_WRITER, RingLimits.defaults());
        cluster.cutOff(c);
        delete(c, 1);
        time.pass(10);
        put(a, 2, "new");
        assertAllComeTo("new");
    }

    @Test
    void aDeleteStaysUntilNoEarlierValueCanCome() {
        begin(3, LAST_WRITER, TIGHT);
        cluster.cutOff(c);
        put(a, 2, "old");
        time.pass(10);
        delete(c, 1);
        settle();
        assertAllComeTo();
    }

    @Test
    void aRowOfAnEarlierReleaseWithADeleteBesideAnEarlierValueCountsAsDeleted() {
        begin(3, LAST_WRITER, RingLimits.defaults());
        var value = new Sibling(Dot.first(1, 1), 5, Optional.of(Bytes.utf8("old")));
        var delete = new Sibling(Dot.first(2, 1), 6, Optional.empty());
        for (RingNode replica : cluster.replicas())
            restartWith(replica, new Row(List.of(value, delete), Dots.NONE));
        time.pass(10);
        assertEquals(List.of("old"), stored(a));
        lose(Message.Merge.class);
        b.isJournalStalled = true;
        assertEquals(List.of(), get(b, 1));
        b.restart();
        b.mend();
        assertAllComeTo();
    }

    /** Stores a row as it is, without a merge. */
    private void restartWith(RingNode replica, Row row) {
        Ledger first = Ledger.first(cluster.ring, replica.id);
        var clock = new Clock(row.dots(), Dots.NONE, Dots.NONE, Dots.NONE, Dots.NONE);
        var ledger =
                new Ledger(
                        first.ring(),
                        first.standing(),
                        clock,
                        new Totals(1, 0, 7, 1, 0),
                        first.burden());
        var store = new MemoryStore();
        StoreBatch batch = store.batch();
        Redo.play(
                0,
                Redo.encode(new RingEffect.Keep(List.of(new Edit.SetRow(CART, row)), ledger), -1),
                batch);
        store.write(batch);
        store.flush();
        replica.restartOn(new RingDisk(store));
    }
}
