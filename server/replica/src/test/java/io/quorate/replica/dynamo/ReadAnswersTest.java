package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.BudgetShare;
import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.api.RingMemory;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RowPage;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What a read at a makes of the answers that it gets. */
class ReadAnswersTest extends ScriptedRingFixture {

    private final List<RingReply> replies = new ArrayList<>();

    /** Returns the id of its question. */
    private long beginRead(int r, RingRequest.RepairMode repair) {
        List<RingMessage.Fetch> asked = capture(RingMessage.Fetch.class);
        a.call(new RingRequest.Get(CART, repair, options(r)), replies::add);
        time.advance(3);
        return asked.getFirst().id();
    }

    private void restartWithLittleMemory() {
        cluster.memory =
                () ->
                        new RingMemory(
                                BudgetShare.of(1 << 25),
                                BudgetShare.of(1 << 10),
                                BudgetShare.of(1 << 25));
        a.restart();
        time.advance(50);
    }

    private static RingMessage fetched(long id, Row row) {
        return new RingMessage.Fetched(id, page(row), DotSet.NONE);
    }

    @Test
    void aReadSucceedsIfAReplicaCatchesUpWithTheSessionInTime() {
        session =
                new RingSession(
                        DotSet.of(DOT),
                        DotSet.NONE,
                        EnumSet.of(RingSession.Guarantee.MONOTONIC_READS));
        beginRead(1, RingRequest.RepairMode.BACKGROUND);
        time.advance(300);
        deliver(b, a, new RingMessage.Merge(1, CART, MILK));
        await(() -> !replies.isEmpty());
        assertEquals(MILK.values(), found(replies.getFirst()).items().getFirst().values());
    }

    @Test
    void aDeclineMakesAReadAskOnlyThoseThatItHasNotAsked() {
        List<RingMessage.Fetch> asked = capture(RingMessage.Fetch.class);
        outsider.call(
                new RingRequest.Get(CART, RingRequest.RepairMode.BACKGROUND, options(2)),
                replies::add);
        time.advance(3);
        assertEquals(2, asked.size());
        deliver(b, outsider, new RingMessage.Declined(asked.getFirst().id()));
        assertEquals(3, asked.size());
    }

    @Test
    void aReplicaWithAValueOfWhichNothingIsLeftElsewhereIsRepaired() {
        var nothing = new RowPage(new TreeMap<>(), Optional.empty(), DotSet.of(DOT));
        deliver(
                c,
                a,
                new RingMessage.Missing(new TreeMap<>(Map.of(DOT, CART)), nothing, DotSet.NONE));
        deliver(b, a, fetched(beginRead(2, RingRequest.RepairMode.BACKGROUND), MILK));
        assertEquals(
                List.of(new RingReply.Repaired(b.id, CART, List.of(), List.of(DOT))),
                found(replies.getFirst()).repairs());
    }

    @Test
    void aRowThatIsTooLargeToSendIsNotConfirmed() {
        deliver(c, a, new RingMessage.Merge(1, CART, row(DOT, 1 << 20)));
        long id = beginRead(2, RingRequest.RepairMode.CONFIRMED);
        assertEquals(
                List.of(),
                responds(
                        RingMessage.Merge.class, b, a, fetched(id, row(Dot.first(2, 1), 6 << 20))));
        assertRefused(RingReply.Reason.NOT_CONFIRMED, replies.getFirst());
    }

    @Test
    void aReadThatNeedsNoRepairIsAnsweredAlthoughMemoryHasRunOut() {
        restartWithLittleMemory();
        deliver(c, a, new RingMessage.Merge(1, CART, MILK));
        long id = beginRead(2, RingRequest.RepairMode.CONFIRMED);
        a.call(write(2, Bytes.utf8("large"), "x".repeat(1 << 12), BLIND), _ -> {});
        time.advance(10);
        deliver(b, a, fetched(id, MILK));
        assertEquals(MILK.values(), found(replies.getFirst()).items().getFirst().values());
    }

    @Test
    void aReadKeepsTheMemoryThatItHasReservedAndIsNotRefusedForIt() {
        restartWithLittleMemory();
        deliver(b, a, fetched(0, row(DOT, 1 << 14))); // so that it expects large pages
        long id = beginRead(2, RingRequest.RepairMode.BACKGROUND);
        assertRefused(RingReply.Reason.OVERLOADED, tryGet(a, 1));
        deliver(b, a, fetched(id, MILK));
        assertEquals(MILK.values(), found(replies.getFirst()).items().getFirst().values());
    }
}
