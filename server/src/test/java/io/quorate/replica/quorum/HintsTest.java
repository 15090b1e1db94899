package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.RingLimits;
import io.quorate.core.dynamo.RingStatus;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** Hinted handoff, with two members outside the ring. */
class HintsTest extends RingScene {

    HintsTest() {
        begin(5, RingLimits.defaults());
    }

    private long hints() {
        return cluster.nodes.stream().skip(3).mapToLong(node -> node.status().hints()).sum();
    }

    private Reply sloppyPut(int w) {
        return call(
                a,
                new Call.Write(
                        CART,
                        Optional.of(Bytes.utf8("milk")),
                        BLIND,
                        Call.Counting.SLOPPY,
                        terms(w)));
    }

    @Test
    void hintsCountOnlyInASloppyQuorum() {
        cluster.cutOff(b, c);
        assertInstanceOf(Reply.Unknown.class, tryPut(a, 2, "tea"));
        Reply.Receipt receipt = done(sloppyPut(3));
        assertEquals(List.of(a.id), receipt.replicas());
        assertEquals(2, receipt.hints().size());
    }

    @Test
    void aLateHintRevivesNothing() {
        cluster.cutOff(c);
        done(sloppyPut(3));
        lose(Message.HintsWait.class);
        delete(a, 3);
        settle();
        assertEquals(1, hints());
        assertAllComeTo();
        assertEquals(0, hints());
    }

    @Test
    void theHintOfAReplacedReplicaSavesTheLastCopy() {
        cluster.cutOff(b, c);
        a.takeForDead(c);
        done(sloppyPut(2));
        a.wipe();
        c.crash();
        cluster.replace(c);
        lose(Message.HintsWait.class);
        settle();
        assertAllComeTo("milk");
    }

    @Test
    void aReturningReplicaTakesHintsAtItsOwnPace() {
        cluster.cutOff(c);
        a.takeForDead(c);
        Bytes context = BLIND;
        for (int i = 0; i < 4; i++) context = put(a, 2, "x".repeat(1 << 19), context);
        cluster.heal();
        List<Message.Hints> pages = overhear(Message.Hints.class);
        await(() -> !pages.isEmpty());
        long begun = time.millis();
        await(() -> hints() == 0);
        assertTrue(time.millis() - begun >= 500);
    }

    @Test
    void noRoomForAHintRefusesNoWrite() {
        begin(4, TIGHT);
        a.takeForDead(c);
        put(a, 2, "milk");
        time.pass(10);
        assertEquals(1, cluster.nodes.getLast().count(RingStatus.Count.HINTS_DROPPED));
    }

    @Test
    void hintsExpire() {
        cluster.cutOff(c);
        done(sloppyPut(3));
        cluster.nodes.forEach(node -> node.wallAheadMillis += 3 * 3_600_000);
        await(() -> hints() == 0);
    }
}
