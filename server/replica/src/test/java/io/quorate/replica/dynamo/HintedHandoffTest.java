package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.StoreBatch;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** Hinted handoff, with two members outside the ring. */
class HintedHandoffTest extends RingFixture {

    HintedHandoffTest() {
        begin(5, RingLimits.defaults());
    }

    private long hints() {
        return cluster.nodes.stream().skip(3).mapToLong(node -> node.status().hints()).sum();
    }

    private RingReply sloppyPut(int w) {
        return call(
                a,
                RingValues.write(
                        CART,
                        Optional.of(Bytes.utf8("milk")),
                        BLIND,
                        RingRequest.QuorumMode.SLOPPY,
                        options(w)));
    }

    @Test
    void hintsCountOnlyInASloppyQuorum() {
        cluster.cutOff(b, c);
        assertInstanceOf(RingReply.Unknown.class, tryPut(a, 2, "tea"));
        RingReply.Receipt receipt = done(sloppyPut(3));
        assertEquals(List.of(a.id), receipt.replicas());
        assertEquals(2, receipt.hints().size());
    }

    @Test
    void aLateHintRevivesNothing() {
        cluster.cutOff(c);
        done(sloppyPut(3));
        lose(RingMessage.HintsWait.class);
        delete(a, 3);
        settle();
        assertEquals(1, hints());
        assertAllConvergeTo();
        assertEquals(0, hints());
    }

    @Test
    void theHintOfAReplacedReplicaSavesTheLastCopy() {
        cluster.cutOff(b, c);
        a.markDead(c);
        done(sloppyPut(2));
        a.wipe();
        c.crash();
        cluster.replace(c);
        lose(RingMessage.HintsWait.class);
        settle();
        assertAllConvergeTo("milk");
    }

    @Test
    void aReturningReplicaTakesHintsAtItsOwnPace() {
        cluster.cutOff(c);
        a.markDead(c);
        Bytes context = BLIND;
        for (int i = 0; i < 4; i++) context = put(a, 2, "x".repeat(1 << 19), context);
        cluster.heal();
        List<RingMessage.Hints> pages = capture(RingMessage.Hints.class);
        await(() -> !pages.isEmpty());
        long begun = time.millis();
        await(() -> hints() == 0);
        assertTrue(time.millis() - begun >= 500);
    }

    @Test
    void noSpaceForAHintRefusesNoWrite() {
        begin(4, TIGHT);
        a.markDead(c);
        put(a, 2, "milk");
        time.advance(10);
        assertEquals(1, cluster.nodes.getLast().count(RingStatus.Count.HINTS_DROPPED));
    }

    @Test
    void hintsThatASalvageHasLostAreNoLongerCounted() {
        cluster.cutOff(c);
        done(sloppyPut(3));
        assertEquals(1, hints());
        for (var node : cluster.nodes) {
            StoreBatch batch = node.disk.store.batch();
            batch.deleteRange(
                    ColumnFamily.HISTORY,
                    RingStoreLayout.hintPrefix(0),
                    RingStoreLayout.hintPrefix(3));
            assertTrue(node.disk.store.write(batch));
        }
        await(() -> hints() == 0);
    }

    @Test
    void droppingAHintThatWasNotCountedLeavesReadableMetadata() {
        RingMetadata salvaged = RingMetadata.initial(a.roster, a.id);
        var row = new RowWriter(64);
        RingMetadataCodec.write(row, salvaged.plusHints(-1, -100));
        assertEquals(
                salvaged, RingMetadataCodec.read(new RowReader(row.done(), "metadata"), a.roster));
    }

    @Test
    void hintsExpire() {
        cluster.cutOff(c);
        done(sloppyPut(3));
        cluster.nodes.forEach(node -> node.wallAheadMillis += 3 * 3_600_000);
        await(() -> hints() == 0);
    }
}
