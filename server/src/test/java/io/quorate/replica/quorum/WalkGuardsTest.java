package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Page;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** A joining replica a, and the pages that its only peer b shows it. */
class WalkGuardsTest extends ScriptedScene {

    private static final Message REPORT =
            new Message.Compared(report(Condition.SERVING, Dots.of(DOT)));
    private static final Optional<Bytes> MORE = Optional.of(Bytes.utf8("more"));

    WalkGuardsTest() {
        beginApart(2, SMALL_PAGES);
        startJoining(a);
    }

    /** Returns the id of the first question. */
    private long beginWalk() {
        return answers(Message.Walk.class, b, a, REPORT).getFirst().id();
    }

    private List<Message.Walk> show(long id, Page page) {
        return answers(Message.Walk.class, b, a, new Message.Walked(id, page, Dots.NONE));
    }

    private static Page empty(Optional<Bytes> next, Dots seen) {
        return new Page(new TreeMap<>(), next, seen);
    }

    @Test
    void onlyTheAnswerToTheOpenQuestionCounts() {
        long id = beginWalk();
        show(id - 1, page(MILK));
        assertFalse(a.serves());
        show(id, page(MILK));
        assertTrue(a.serves());
    }

    @Test
    void aFullDiskTakesNoPageAndBeginsNoWalk() {
        long id = beginWalk();
        a.fillDisk();
        show(id, page(MILK));
        settle();
        assertEquals(0, a.status().keys());
        assertEquals(List.of(), answers(Message.Walk.class, b, a, REPORT));
    }

    @Test
    void aRowThatDoesNotFitEndsTheWalk() {
        show(beginWalk(), page(row(DOT, 7 << 20)));
        assertFalse(a.serves());
    }

    @Test
    void aPeerThatHasForgottenWritesMeanwhileEndsTheWalk() {
        long second = show(beginWalk(), empty(MORE, Dots.of(DOT))).getFirst().id();
        show(second, empty(Optional.empty(), Dots.NONE));
        assertFalse(a.serves());
    }

    @Test
    void theClockIsThatOfThePeerAtTheStart() {
        long second = show(beginWalk(), empty(MORE, Dots.of(DOT))).getFirst().id();
        show(second, empty(Optional.empty(), Dots.of(DOT).with(DOT.next())));
        assertEquals(Dots.of(DOT), a.clock().seen());
    }

    @Test
    void aWalkThatWasGivenUpAsksNoMore() {
        long id = beginWalk();
        a.isJournalStalled = true;
        show(id, new Page(page(MILK).rows(), MORE, Dots.of(DOT)));
        Ring without = cluster.ring.after(new RingChange.Follow(), List.of(a.id), Zones.NONE);
        deliver(
                b,
                a,
                new Message.NewRing(
                        without.after(new RingChange.Left(1), List.of(a.id), Zones.NONE)));
        time.pass(2_000);
        List<Message.Walk> asked = overhear(Message.Walk.class);
        a.isJournalStalled = false;
        time.pass(100);
        assertEquals(List.of(), asked);
    }
}
