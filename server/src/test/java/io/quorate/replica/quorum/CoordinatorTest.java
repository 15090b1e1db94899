package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.Session;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Which dots a coordinator gives and sends, and what it tells the writer. */
class CoordinatorTest extends ScriptedScene {

    private static final Session AHEAD =
            new Session(Dots.NONE, Dots.of(DOT), EnumSet.of(Session.Guarantee.MONOTONIC_WRITES));

    private final List<Reply> replies = new ArrayList<>();

    private void beginAWriteThatIsAhead(long waitNanos) {
        var terms = new Call.Terms(OptionalInt.of(1), 0, AHEAD, waitNanos);
        a.call(
                new Call.Write(CART, Optional.of(CART), BLIND, Call.Counting.REPLICAS, terms),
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
        List<Message.Merge> sent = overhear(Message.Merge.class);
        a.call(write(2, CART, "tea", BLIND), _ -> {});
        time.pass(10);
        deliver(
                b,
                a,
                new Message.Merge(1, Bytes.utf8("forgotten"), row(Dot.first(0, Dot.LIVES / 2), 4)));
        var hasty = new Call.Terms(OptionalInt.of(2), 200_000_000, Session.NONE);
        a.call(
                new Call.Write(
                        Bytes.utf8("new"), Optional.of(CART), BLIND, Call.Counting.REPLICAS, hasty),
                _ -> {});
        time.pass(900);
        assertEquals(List.of(CART), sent.stream().map(Message.Merge::key).distinct().toList());
    }

    @Test
    void aWriteWhoseTimeIsOverIsNotSentUnforced() {
        a.wallAheadMillis += 60_000;
        put(a, 1, "milk");
        a.wallAheadMillis -= 5_000;
        a.restart();
        time.pass(50);
        a.isJournalStalled = true;
        List<Message.Merge> sent = overhear(Message.Merge.class);
        assertInstanceOf(Reply.Unknown.class, tryPut(a, 2, "tea"));
        time.pass(10_000);
        assertEquals(List.of(), sent);
    }

    @Test
    void aSeatWithoutAnotherLifeGivesNoDot() {
        deliver(b, a, new Message.Merge(1, CART, row(Dot.first(0, Dot.LIVES - 2), 4)));
        assertRefused(Reply.Reason.SIBLINGS_FULL, tryPut(a, 1, "milk"));
    }

    @Test
    void otherWritesDoNotProlongTheWaitForASession() {
        beginAWriteThatIsAhead(500_000_000);
        for (int key = 0; key < 6; key++) {
            putKeys(a, 1, "k" + key);
            time.pass(100);
        }
        assertEquals(1, replies.size());
        assertRefused(Reply.Reason.BEHIND, replies.getFirst());
    }

    @Test
    void aMemberKeepsToAShortWaitInAClusterOfAnEarlierVersion() {
        cluster.version = ClusterVersion.WITH_REPAIRS - 1;
        a.restart();
        time.pass(50);
        beginAWriteThatIsAhead(10_000_000);
        time.pass(50);
        assertEquals(1, replies.size());
        assertRefused(Reply.Reason.BEHIND, replies.getFirst());
    }

    @Test
    void aNewSessionDemandsNothingOfEarlierLives() {
        cluster.heal();
        settle();
        Dot dot = done(tryPut(a, 3, "milk")).dot();
        assertEquals(Dots.of(dot), session.written());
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
}
