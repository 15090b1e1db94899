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
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Outcomes, contexts, siblings and their limits. */
class RingWritesTest extends RingFixture {

    @Test
    void aWriteIsNeitherSentNorVisibleBeforeItIsSynced() {
        a.isJournalStalled = true;
        List<RingReply> replies = new ArrayList<>();
        a.call(write(1, CART, "milk", BLIND), replies::add);
        time.advance(300);
        assertEquals(List.of(), replies);
        assertEquals(List.of(), get(a, 3));
        a.restart();
        a.clearFaults();
        put(a, 3, "tea");
        assertAllConvergeTo("tea");
    }

    @Test
    void aReplicaAcknowledgesOnlyWhatItHasSynced() {
        b.isJournalStalled = true;
        assertInstanceOf(RingReply.Unknown.class, tryPut(a, 3, "milk"));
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
        var unknown = assertInstanceOf(RingReply.Unknown.class, tryPut(a, 2, "milk"));
        assertAllConvergeTo("milk");
        put(b, 2, "milk", unknown.receipt().orElseThrow().context());
        assertAllConvergeTo("milk");
    }

    @Test
    void aWriteThatCannotSucceedGetsNoDot() {
        a.markDead(b, c);
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, tryPut(a, 2, "milk"));
        assertAllConvergeTo();
    }

    @Test
    void twoClientsThatNeverReadKeepTwoSiblings() {
        Bytes one = BLIND;
        Bytes other = BLIND;
        for (int round = 0; round < 150; round++) {
            one = put(a, 1, "milk " + round, one);
            other = put(a, 1, "tea " + round, other);
        }
        assertAllConvergeTo("milk 149", "tea 149");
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
        assertRefused(RingReply.Reason.SIBLINGS_FULL, tryPut(a, 1, "more"));
        cluster.heal();
        assertEquals(32, get(a, 2).size());
        put(a, 2, "both", context(a, 2));
        assertAllConvergeTo("both");
    }

    @Test
    void manyWritersThatReadFirstFindSpace() {
        begin(4, RingLimits.defaults());
        RingNode outside = cluster.nodes.getLast();
        Bytes ofNothing = context(outside, 2);
        for (int writer = 0; writer < 100; writer++) put(outside, 2, "milk " + writer, ofNothing);
        put(a, 2, "all", context(a, 2));
        assertAllConvergeTo("all");
    }

    @Test
    void aLargeValueWithAContextGoesToAReplicaThatHasSpace() {
        Bytes seen = put(a, 3, "milk");
        String large = "x".repeat((1 << 20) + 256);
        for (int writer = 0; writer < 3; writer++) put(a, 3, large, seen);
        assertRefused(RingReply.Reason.SIBLINGS_FULL, call(a, write(3, CART, large, seen)));
    }

    @Test
    void aDeleteReadsAsManyReplicasAsItNames() {
        cluster.cutOff(c);
        put(c, 1, "milk");
        lose(RingMessage.Pull.class, RingMessage.Merge.class);
        done(
                call(
                        a,
                        new RingRequest.Write(
                                CART,
                                new Mutation.Delete(),
                                BLIND,
                                RingRequest.QuorumMode.REPLICAS,
                                options(1),
                                OptionalInt.of(3))));
        assertAllConvergeTo();
    }

    @Test
    void aSessionWaitsNoLongerThanItAsks() {
        begin(4, RingLimits.defaults());
        session =
                new RingSession(
                        DotSet.NONE, DotSet.NONE, EnumSet.allOf(RingSession.Guarantee.class));
        cluster.cutOff(c);
        put(c, 1, "milk");
        var options = new RingRequest.Options(OptionalInt.of(1), 0, session, 30_000_000, true);
        var write =
                RingValues.write(
                        CART, Optional.of(CART), BLIND, RingRequest.QuorumMode.REPLICAS, options);
        for (RingRequest call :
                List.of(
                        new RingRequest.Get(CART, RingRequest.RepairMode.CONFIRMED, options),
                        write)) {
            for (RingNode at : List.of(a, cluster.nodes.getLast())) {
                long begun = time.millis();
                assertRefused(RingReply.Reason.BEHIND, call(at, call));
                long took = time.millis() - begun;
                assertTrue(took >= 30 && took <= 50, () -> "it took " + took + " ms");
            }
        }
    }

    @Test
    void siblingsAreLimitedInBytes() {
        String large = "x".repeat((1 << 20) + 256);
        put(a, 1, large);
        assertRefused(RingReply.Reason.SIBLINGS_FULL, tryPut(a, 1, large));
    }

    @Test
    void aRowTooLargeForTheJournalIsNotAcknowledged() {
        var huge = new Sibling(Dot.first(1, 1), 0, Optional.of(Bytes.wrap(new byte[7 << 20])));
        List<RingMessage.Merged> responses = capture(RingMessage.Merged.class);
        deliver(b, a, new RingMessage.Merge(1, CART, Row.of(huge, DotSet.NONE)));
        assertEquals(List.of(), responses);
        assertEquals(1, a.count(RingStatus.Count.ROWS_TOO_LARGE));
    }

    @Test
    void aContextCountsOnlyUnchangedAndForItsKeyAndKeyspace() {
        Bytes context = put(a, 2, "milk");
        assertRefused(
                RingReply.Reason.INVALID, call(a, write(2, Bytes.utf8("car"), "tea", context)));
        for (int at = 1; at < context.size(); at++) {
            byte[] forged = context.toArray();
            forged[at]++;
            for (Bytes bad : List.of(Bytes.wrap(forged), context.slice(0, at))) {
                assertRefused(RingReply.Reason.INVALID, call(a, write(2, CART, "tea", bad)));
            }
        }
        begin(3, RingLimits.defaults());
        assertRefused(RingReply.Reason.INVALID, call(a, write(2, CART, "tea", context)));
    }

    @Test
    void quorumsOutsideTheCopiesAreInvalid() {
        for (int quorum : new int[] {Integer.MIN_VALUE, 0, 4}) {
            assertRefused(RingReply.Reason.INVALID, tryPut(a, quorum, "milk"));
            assertRefused(RingReply.Reason.INVALID, tryGet(a, quorum));
        }
    }

    @Test
    void aDeleteWithoutContextRemovesWhatItsCoordinatorLacked() {
        cluster.cutOff(c);
        put(a, 2, "milk");
        lose(RingMessage.Pull.class);
        delete(c, 2);
        assertAllConvergeTo();
    }

    @Test
    void aForwardedWriteIsTriedAtOneReplica() {
        begin(4, RingLimits.defaults());
        lose(RingMessage.Coordinated.class);
        assertInstanceOf(RingReply.Unknown.class, tryPut(cluster.nodes.getLast(), 2, "milk"));
        assertAllConvergeTo("milk");
    }

    @Test
    void aReplicaThatStopsOrStillReplaysLetsAnotherOneCoordinate() {
        begin(4, RingLimits.defaults());
        put(b, 3, "milk");
        a.post(new ReplicaInput.Stop());
        b.crash();
        b.disk.store.stall(true);
        b.start();
        time.advance(10);
        assertEquals(List.of(c.id), done(tryPut(cluster.nodes.getLast(), 1, "tea")).replicas());
    }

    @Test
    void aClockAnHourAheadChangesNothingForSiblings() {
        a.wallAheadMillis = 3_600_000;
        a.restart();
        put(b, 3, "tea", put(a, 3, "milk"));
        a.wallAheadMillis = 0;
        a.restart();
        time.advance(100);
        put(a, 3, "eggs");
        assertAllConvergeTo("eggs", "tea");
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
        assertAllConvergeTo("last", "over it");
        assertEquals(List.of("last"), get(b, 1));
    }

    @Test
    void aWriteThatNeedsNoContextGetsOneOnlyIfItsOutcomeIsUnknown() {
        var options = new RingRequest.Options(OptionalInt.of(3), 0, session, 0, false);
        var write =
                RingValues.write(
                        CART, Optional.of(CART), BLIND, RingRequest.QuorumMode.REPLICAS, options);
        assertEquals(Bytes.EMPTY, done(call(a, write)).context());
        lose(RingMessage.Merged.class);
        var unknown = assertInstanceOf(RingReply.Unknown.class, call(a, write));
        put(a, 1, "tea", unknown.receipt().orElseThrow().context());
        assertEquals(List.of("cart", "tea"), stored(a));
    }
}
