package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.Share;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Page;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.RingMemory;
import io.quorate.core.dynamo.Session;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What a read at a makes of the answers that it gets. */
class ReadAnswersTest extends ScriptedScene {

    private final List<Reply> replies = new ArrayList<>();

    /** Returns the id of its question. */
    private long beginRead(int r, Call.Repair repair) {
        List<Message.Fetch> asked = overhear(Message.Fetch.class);
        a.call(new Call.Get(CART, repair, terms(r)), replies::add);
        time.pass(3);
        return asked.getFirst().id();
    }

    private void restartWithLittleMemory() {
        cluster.memory =
                () -> new RingMemory(Share.of(1 << 25), Share.of(1 << 10), Share.of(1 << 25));
        a.restart();
        time.pass(50);
    }

    private static Message fetched(long id, Row row) {
        return new Message.Fetched(id, page(row), Dots.NONE);
    }

    @Test
    void aReadSucceedsIfAReplicaCatchesUpWithTheSessionInTime() {
        session =
                new Session(Dots.of(DOT), Dots.NONE, EnumSet.of(Session.Guarantee.MONOTONIC_READS));
        beginRead(1, Call.Repair.BACKGROUND);
        time.pass(300);
        deliver(b, a, new Message.Merge(1, CART, MILK));
        await(() -> !replies.isEmpty());
        assertEquals(MILK.values(), found(replies.getFirst()).items().getFirst().values());
    }

    @Test
    void aDeclineMakesAReadAskOnlyThoseThatItHasNotAsked() {
        List<Message.Fetch> asked = overhear(Message.Fetch.class);
        outsider.call(new Call.Get(CART, Call.Repair.BACKGROUND, terms(2)), replies::add);
        time.pass(3);
        assertEquals(2, asked.size());
        deliver(b, outsider, new Message.Declined(asked.getFirst().id()));
        assertEquals(3, asked.size());
    }

    @Test
    void aReplicaWithAValueOfWhichNothingIsLeftElsewhereIsRepaired() {
        var nothing = new Page(new TreeMap<>(), Optional.empty(), Dots.of(DOT));
        deliver(c, a, new Message.Missing(new TreeMap<>(Map.of(DOT, CART)), nothing, Dots.NONE));
        deliver(b, a, fetched(beginRead(2, Call.Repair.BACKGROUND), MILK));
        assertEquals(
                List.of(new Reply.Repaired(b.id, CART, List.of(), List.of(DOT))),
                found(replies.getFirst()).repairs());
    }

    @Test
    void aRowThatIsTooLargeToSendIsNotConfirmed() {
        deliver(c, a, new Message.Merge(1, CART, row(DOT, 1 << 20)));
        long id = beginRead(2, Call.Repair.CONFIRMED);
        assertEquals(
                List.of(),
                answers(Message.Merge.class, b, a, fetched(id, row(Dot.first(2, 1), 6 << 20))));
        assertRefused(Reply.Reason.NOT_CONFIRMED, replies.getFirst());
    }

    @Test
    void aReadThatNeedsNoRepairIsAnsweredAlthoughMemoryHasRunOut() {
        restartWithLittleMemory();
        deliver(c, a, new Message.Merge(1, CART, MILK));
        long id = beginRead(2, Call.Repair.CONFIRMED);
        a.call(write(2, Bytes.utf8("large"), "x".repeat(1 << 12), BLIND), _ -> {});
        time.pass(10);
        deliver(b, a, fetched(id, MILK));
        assertEquals(MILK.values(), found(replies.getFirst()).items().getFirst().values());
    }

    @Test
    void aReadKeepsTheMemoryThatItHasReservedAndIsNotRefusedForIt() {
        restartWithLittleMemory();
        deliver(b, a, fetched(0, row(DOT, 1 << 14))); // so that it expects large pages
        long id = beginRead(2, Call.Repair.BACKGROUND);
        assertRefused(Reply.Reason.OVERLOADED, tryGet(a, 1));
        deliver(b, a, fetched(id, MILK));
        assertEquals(MILK.values(), found(replies.getFirst()).items().getFirst().values());
    }
}
