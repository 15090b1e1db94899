package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.RingStatus;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Gets, ranges and read repair. */
class RingReadsTest extends RingScene {

    /** Cuts a node off, and keeps anti-entropy from doing the work of reads. */
    private void onlyReadsWithout(RingNode away) {
        cluster.loss =
                (from, to, message) ->
                        from == away || to == away || message instanceof Message.Pull;
    }

    @Test
    void oneReadRepairsAndSaysSoAndTheNextHasNothingToDo() {
        Reply.Receipt milk = done(tryPut(a, 3, "milk"));
        onlyReadsWithout(c);
        Reply.Receipt tea = done(call(a, write(2, CART, "tea", milk.context())));
        putKeys(a, 2, "makes the clocks differ");
        onlyReadsWithout(b);
        Reply.Found read = found(tryGet(a, 2));
        assertEquals(List.of(a.id, c.id), read.answered());
        assertEquals(
                List.of(new Reply.Repaired(c.id, CART, List.of(tea.dot()), List.of(milk.dot()))),
                read.repairs());
        assertEquals(List.of("tea"), stored(c));
        assertEquals(List.of(), found(tryGet(a, 2)).repairs());
        assertEquals(1, a.count(RingStatus.Count.READ_REPAIRS));
    }

    @Test
    void aLateRepairUndoesNoWriteAndNoDelete() {
        List<Message.Merge> rows = overhear(Message.Merge.class);
        put(a, 3, "tea", put(a, 3, "milk"));
        deliver(a, c, rows.getFirst());
        assertEquals(List.of("tea"), stored(c));
        delete(a, 3);
        settle();
        deliver(a, c, rows.getFirst());
        assertEquals(Row.NONE, c.rows().row(CART));
    }

    @Test
    void aValueIsShownOnlyOnceItCannotVanish() {
        lose(Message.Merge.class, Message.Pull.class);
        put(a, 1, "milk");
        assertRefused(Reply.Reason.NOT_CONFIRMED, tryGet(a, 2));
        found(call(a, new Call.Get(CART, Call.Repair.BACKGROUND, terms(2))));
        onlyReadsWithout(c);
        assertEquals(List.of("milk"), get(a, 2));
        onlyReadsWithout(a);
        assertEquals(List.of("milk"), get(c, 2));
    }

    @Test
    void anAbsenceIsConfirmedByAReplicaThatNeverHadTheValue() {
        onlyReadsWithout(b);
        put(a, 2, "milk");
        onlyReadsWithout(a);
        delete(a, 1);
        onlyReadsWithout(c);
        assertEquals(List.of(), get(a, 2));
        onlyReadsWithout(a);
        assertEquals(List.of(), get(c, 2));
    }

    @Test
    void aSlowReplicaDelaysOneReadAndFailsNone() {
        put(a, 3, "milk");
        b.isPaused = true;
        long begun = time.millis();
        for (int i = 0; i < 5; i++) assertEquals(List.of("milk"), get(a, 2));
        assertTrue(time.millis() - begun < 50);
    }

    @Test
    void aBurstOfLargeReadsTakesSeveralTurns() {
        put(a, 3, "x".repeat(1 << 20));
        List<Reply> replies = new ArrayList<>();
        for (int i = 0; i < 10; i++)
            a.call(new Call.Get(CART, Call.Repair.CONFIRMED, terms(1)), replies::add);
        await(() -> !replies.isEmpty());
        assertEquals(4, replies.size());
        await(() -> replies.size() == 10);
    }

    @Test
    void aRangeMergesPagesThatEndAtDifferentKeys() {
        begin(3, TIGHT);
        put(a, 3, "milk");
        lose(Message.Merge.class, Message.Compare.class);
        putKeys(a, 1, "a", "b", "d", "h");
        putKeys(b, 1, "c", "e", "f", "g");
        delete(c, 1);
        assertEquals(List.of("a", "b", "c", "d", "e", "f", "g", "h"), range(c, 3));
    }
}
