package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingChange;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Which dots a coordinator gives and sends, and what it tells the writer. */
class CoordinatorTest extends ScriptedRingFixture {

    private static final RingSession AHEAD =
            new RingSession(
                    DotSet.NONE,
                    DotSet.of(DOT),
                    EnumSet.of(RingSession.Guarantee.MONOTONIC_WRITES));

    private final List<RingReply> replies = new ArrayList<>();

    private void beginAWriteThatIsAhead(long waitNanos) {
        var terms = new RingRequest.Options(OptionalInt.of(1), 0, AHEAD, waitNanos, true);
        a.call(
                RingValues.write(
                        CART, Optional.of(CART), BLIND, RingRequest.QuorumMode.REPLICAS, terms),
                replies::add);
    }

    @Test
    void aHungDiskThatHasADotOfThisLifeFailsNoWriteWhateverTheWallClockSays() {
        cluster.heal();
        put(a, 3, "milk");
        a.wallAheadMillis -= 60_000;
        a.isJournalStalled = true;
        done(tryPut(a, 2, "tea"));
    }

    @Test
    void theFirstDotOfANewLifeDoesNotLeaveUnforcedBehindOneOfTheOld() {
        put(a, 1, "milk");
        a.isJournalStalled = true;
        List<RingMessage.Merge> sent = capture(RingMessage.Merge.class);
        a.call(write(2, CART, "tea", BLIND), _ -> {});
        time.advance(10);
        deliver(
                b,
                a,
                new RingMessage.Merge(
                        1, Bytes.utf8("forgotten"), row(Dot.first(0, Dot.INCARNATIONS / 2), 4)));
        var hasty = RingValues.options(OptionalInt.of(2), 200_000_000, RingSession.NONE);
        a.call(
                RingValues.write(
                        Bytes.utf8("new"),
                        Optional.of(CART),
                        BLIND,
                        RingRequest.QuorumMode.REPLICAS,
                        hasty),
                _ -> {});
        time.advance(900);
        assertEquals(List.of(CART), sent.stream().map(RingMessage.Merge::key).distinct().toList());
    }

    @Test
    void aWriteWhoseTimeIsOverIsNotSentUnforced() {
        a.wallAheadMillis += 60_000;
        put(a, 1, "milk");
        a.wallAheadMillis -= 5_000;
        a.restart();
        time.advance(50);
        a.isJournalStalled = true;
        List<RingMessage.Merge> sent = capture(RingMessage.Merge.class);
        assertInstanceOf(RingReply.Unknown.class, tryPut(a, 2, "tea"));
        time.advance(10_000);
        assertEquals(List.of(), sent);
    }

    @Test
    void aSeatWithoutAnotherLifeGivesNoDot() {
        deliver(b, a, new RingMessage.Merge(1, CART, row(Dot.first(0, Dot.INCARNATIONS - 2), 4)));
        assertRefused(RingReply.Reason.SIBLINGS_FULL, tryPut(a, 1, "milk"));
    }

    @Test
    void otherWritesDoNotProlongTheWaitForASession() {
        beginAWriteThatIsAhead(500_000_000);
        for (int key = 0; key < 6; key++) {
            putKeys(a, 1, "k" + key);
            time.advance(100);
        }
        assertEquals(1, replies.size());
        assertRefused(RingReply.Reason.BEHIND, replies.getFirst());
    }

    @Test
    void aMemberKeepsToAShortWaitInAClusterOfAnEarlierVersion() {
        cluster.version = ClusterVersion.WITH_REPAIRS - 1;
        a.restart();
        time.advance(50);
        beginAWriteThatIsAhead(10_000_000);
        time.advance(50);
        assertEquals(1, replies.size());
        assertRefused(RingReply.Reason.BEHIND, replies.getFirst());
    }

    @Test
    void aNewSessionDemandsNothingOfEarlierLives() {
        cluster.heal();
        settle();
        Dot dot = done(tryPut(a, 3, "milk")).dot();
        assertEquals(DotSet.of(dot), session.written());
    }

    @Test
    void theContextOfAChainOfPutsDoesNotGrowWithWritesOfOtherKeys() {
        Bytes context = put(a, 1, "milk");
        int size = context.size();
        for (int key = 0; key < 5; key++) {
            putKeys(a, 1, "k" + key);
            context = put(a, 1, "milk", context);
        }
        assertEquals(size, context.size());
    }

    @Test
    void theCopyOfAReplicaThatHasLeftSinceDoesNotCount() {
        List<RingMessage.Merge> sent = capture(RingMessage.Merge.class);
        a.call(write(3, CART, "milk", BLIND), replies::add);
        time.advance(50);
        var merged = new RingMessage.Merged(sent.getFirst().id());
        deliver(b, a, merged);

        cluster.hasDirectory = false;
        cluster.ring =
                cluster.ring.after(
                        new RingChange.Follow(), List.of(a.id, c.id, outsider.id), Zones.NONE);
        deliver(c, a, new RingMessage.NewRing(cluster.ring));
        deliver(c, a, merged);

        await(() -> !replies.isEmpty());
        var unknown = assertInstanceOf(RingReply.Unknown.class, replies.getFirst());
        assertEquals(List.of(a.id, c.id), unknown.receipt().orElseThrow().replicas());
    }
}
