package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.Share;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Letter;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.RingMemory;
import io.quorate.core.dynamo.RingStatus;
import io.quorate.replica.Arrival;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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

    @Test
    void deletedRowsDoNotCountTowardTheLimitOfAPage() {
        cluster.cutOff(c);
        for (int key = 0; key < 50; key++) {
            Bytes gone = Bytes.utf8("before " + key);
            done(
                    call(
                            a,
                            new Call.Write(
                                    gone,
                                    Optional.empty(),
                                    BLIND,
                                    Call.Counting.REPLICAS,
                                    terms(2))));
        }
        put(a, 2, "milk");
        var first = new Call.Range(Bytes.EMPTY, Bytes.EMPTY, 1, Call.Repair.CONFIRMED, terms(2));
        assertEquals(1, found(call(a, first)).items().size());
    }

    /** All reads begin before the first large answer shows how much they take. */
    @Test
    void repairsThatWaitStayWithinTheMemoryForRequests() {
        Share held = Share.of(1 << 20);
        cluster.memory = () -> new RingMemory(Share.of(1 << 25), held.another(), Share.of(1 << 25));
        a.restart();
        lose(Message.Merge.class, Message.Pull.class);
        put(b, 1, "x".repeat(1 << 18));
        a.fillDisk();
        List<Reply> replies = new ArrayList<>();
        for (int i = 0; i < 12; i++)
            a.call(new Call.Get(CART, Call.Repair.CONFIRMED, terms(2)), replies::add);
        time.pass(100);
        assertEquals(12 - 4, replies.size());
    }

    @Test
    void theLettersOfAllRingsShareOneBudget() {
        Share ofOthers = Share.of(1 << 20);
        cluster.memory =
                () -> new RingMemory(Share.of(1 << 25), Share.of(1 << 25), ofOthers.another());
        a.restart();
        time.pass(10);
        ofOthers.hold(1 << 20);
        var large = new Sibling(Dot.first(1, 1), 0, Optional.of(Bytes.wrap(new byte[1 << 16])));
        var letter = new Letter(1, new Message.Merge(1, CART, Row.of(large, Dots.NONE)));
        List<Message.Merged> answers = overhear(Message.Merged.class);
        for (int i = 0; i < 5; i++) a.post(new Arrival.FromPeer(b.id, letter));
        time.pass(10);
        assertEquals(1, answers.size());
        ofOthers.hold(0);
        assertEquals(1 << 20, ofOthers.room());
    }
}
