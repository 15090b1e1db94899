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
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.RingLimits;
import io.quorate.core.dynamo.RingStatus;
import io.quorate.core.dynamo.Session;
import io.quorate.replica.Arrival;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Outcomes, contexts, siblings and their limits. */
class RingWritesTest extends RingScene {

    @Test
    void aWriteIsNeitherSentNorShownBeforeItIsForced() {
        a.isJournalStalled = true;
        List<Reply> replies = new ArrayList<>();
        a.call(write(1, CART, "milk", BLIND), replies::add);
        time.pass(300);
        assertEquals(List.of(), replies);
        assertEquals(List.of(), get(a, 3));
        a.restart();
        a.mend();
        put(a, 3, "tea");
        assertAllComeTo("tea");
    }

    @Test
    void aReplicaAcknowledgesOnlyWhatItHasForced() {
        b.isJournalStalled = true;
        assertInstanceOf(Reply.Unknown.class, tryPut(a, 3, "milk"));
    }

    @Test
    void aWriteCarriesTheSiblingsThatItsContextCovers() {
        cluster.cutOff(a);
        put(a, 1, "milk");
        cluster.heal();
        put(a, 3, "tea");
        assertEquals(List.of("milk", "tea"), stored(b));
    }

    @Test
    void overlappingQuorumsAreNotLinearizable() {
        put(a, 2, "milk");
        put(b, 2, "tea");
        assertEquals(List.of("milk", "tea"), get(c, 2));
    }

    @Test
    void anUnknownWriteMayShowLaterAndARetryReplacesIt() {
        cluster.cutOff(a);
        var unknown = assertInstanceOf(Reply.Unknown.class, tryPut(a, 2, "milk"));
        assertAllComeTo("milk");
        put(b, 2, "milk", unknown.receipt().orElseThrow().context());
        assertAllComeTo("milk");
    }

    @Test
    void aWriteThatCannotSucceedGetsNoDot() {
        a.takeForDead(b, c);
        assertRefused(Reply.Reason.TOO_FEW_REPLICAS, tryPut(a, 2, "milk"));
        assertAllComeTo();
    }

    @Test
    void twoClientsThatNeverReadKeepTwoSiblings() {
        Bytes one = BLIND;
        Bytes other = BLIND;
        for (int round = 0; round < 150; round++) {
            one = put(a, 1, "milk " + round, one);
            other = put(a, 1, "tea " + round, other);
        }
        assertAllComeTo("milk 149", "tea 149");
        assertTrue(one.size() < 1_000, "contexts grow without end");
    }

    /** riak_kv 1156. */
    @Test
    void theLimitOnSiblingsStopsPutsButNoRepair() {
        cluster.cutOff(a);
        for (int i = 0; i < 16; i++) {
            put(a, 1, "milk " + i);
            put(b, 1, "tea " + i);
        }
        assertRefused(Reply.Reason.SIBLINGS_FULL, tryPut(a, 1, "more"));
        cluster.heal();
        assertEquals(32, get(a, 2).size());
        put(a, 2, "both", context(a, 2));
        assertAllComeTo("both");
    }

    @Test
    void manyWritersThatReadFirstFindRoom() {
        begin(4, RingLimits.defaults());
        RingNode outside = cluster.nodes.getLast();
        Bytes ofNothing = context(outside, 2);
        for (int writer = 0; writer < 100; writer++) put(outside, 2, "milk " + writer, ofNothing);
        put(a, 2, "all", context(a, 2));
        assertAllComeTo("all");
    }

    @Test
    void aLargeValueWithAContextGoesToAReplicaThatHasRoom() {
        Bytes seen = put(a, 3, "milk");
        String large = "x".repeat(1 << 20);
        for (int writer = 0; writer < 3; writer++) put(a, 3, large, seen);
        assertRefused(Reply.Reason.SIBLINGS_FULL, call(a, write(3, CART, large, seen)));
    }

    @Test
    void aDeleteReadsAsManyReplicasAsItNames() {
        cluster.cutOff(c);
        put(c, 1, "milk");
        lose(Message.Pull.class, Message.Merge.class);
        done(
                call(
                        a,
                        new Call.Write(
                                CART,
                                Optional.empty(),
                                BLIND,
                                Call.Counting.REPLICAS,
                                terms(1),
                                OptionalInt.of(3))));
        assertAllComeTo();
    }

    @Test
    void aSessionWaitsNoLongerThanItAsks() {
        begin(4, RingLimits.defaults());
        session = new Session(Dots.NONE, Dots.NONE, EnumSet.allOf(Session.Guarantee.class));
        cluster.cutOff(c);
        put(c, 1, "milk");
        var terms = new Call.Terms(OptionalInt.of(1), 0, session, 30_000_000);
        var write = new Call.Write(CART, Optional.of(CART), BLIND, Call.Counting.REPLICAS, terms);
        for (Call call : List.of(new Call.Get(CART, Call.Repair.CONFIRMED, terms), write)) {
            for (RingNode at : List.of(a, cluster.nodes.getLast())) {
                long begun = time.millis();
                assertRefused(Reply.Reason.BEHIND, call(at, call));
                long took = time.millis() - begun;
                assertTrue(took >= 30 && took <= 50, () -> "it took " + took + " ms");
            }
        }
    }

    @Test
    void siblingsAreLimitedInBytes() {
        String large = "x".repeat(1 << 20);
        put(a, 1, large);
        assertRefused(Reply.Reason.SIBLINGS_FULL, tryPut(a, 1, large));
    }

    @Test
    void aRowTooLargeForTheJournalIsNotAcknowledged() {
        var huge = new Sibling(Dot.first(1, 1), 0, Optional.of(Bytes.wrap(new byte[7 << 20])));
        List<Message.Merged> answers = overhear(Message.Merged.class);
        deliver(b, a, new Message.Merge(1, CART, Row.of(huge, Dots.NONE)));
        assertEquals(List.of(), answers);
        assertEquals(1, a.count(RingStatus.Count.ROWS_TOO_LARGE));
    }

    @Test
    void aContextCountsOnlyUnchangedAndForItsKeyAndKeyspace() {
        Bytes context = put(a, 2, "milk");
        assertRefused(Reply.Reason.INVALID, call(a, write(2, Bytes.utf8("car"), "tea", context)));
        for (int at = 1; at < context.size(); at++) {
            byte[] forged = context.toArray();
            forged[at]++;
            for (Bytes bad : List.of(Bytes.wrap(forged), context.slice(0, at))) {
                assertRefused(Reply.Reason.INVALID, call(a, write(2, CART, "tea", bad)));
            }
        }
        begin(3, RingLimits.defaults());
        assertRefused(Reply.Reason.INVALID, call(a, write(2, CART, "tea", context)));
    }

    @Test
    void quorumsOutsideTheCopiesAreInvalid() {
        for (int quorum : new int[] {Integer.MIN_VALUE, 0, 4}) {
            assertRefused(Reply.Reason.INVALID, tryPut(a, quorum, "milk"));
            assertRefused(Reply.Reason.INVALID, tryGet(a, quorum));
        }
    }

    @Test
    void aDeleteWithoutContextRemovesWhatItsCoordinatorLacked() {
        cluster.cutOff(c);
        put(a, 2, "milk");
        lose(Message.Pull.class);
        delete(c, 2);
        assertAllComeTo();
    }

    @Test
    void aForwardedWriteIsTriedAtOneReplica() {
        begin(4, RingLimits.defaults());
        lose(Message.Coordinated.class);
        assertInstanceOf(Reply.Unknown.class, tryPut(cluster.nodes.getLast(), 2, "milk"));
        assertAllComeTo("milk");
    }

    @Test
    void aReplicaThatStopsOrStillReplaysLetsAnotherOneCoordinate() {
        begin(4, RingLimits.defaults());
        put(b, 3, "milk");
        a.post(new Arrival.Stop());
        b.crash();
        b.disk.store.stall(true);
        b.start();
        time.pass(10);
        assertEquals(List.of(c.id), done(tryPut(cluster.nodes.getLast(), 1, "tea")).replicas());
    }

    @Test
    void aClockAnHourAheadChangesNothingForSiblings() {
        a.wallAheadMillis = 3_600_000;
        a.restart();
        put(b, 3, "tea", put(a, 3, "milk"));
        a.wallAheadMillis = 0;
        a.restart();
        time.pass(100);
        put(a, 3, "eggs");
        assertAllComeTo("eggs", "tea");
    }

    @Test
    void theLastWriterIsChosenByReadsAndNotByMerges() {
        begin(
                3,
                new RingSettings(3, 2, 2, RingSettings.Conflict.LAST_WRITER_WINS),
                RingLimits.defaults());
        a.wallAheadMillis = 3_600_000;
        cluster.cutOff(c);
        put(a, 2, "from a fast clock");
        cluster.cutOff(b);
        put(b, 1, "over it");
        put(c, 2, "last");
        assertEquals(List.of("from a fast clock"), get(c, 2));
        assertAllComeTo("last", "over it");
        assertEquals(List.of("last"), get(b, 1));
    }
}
