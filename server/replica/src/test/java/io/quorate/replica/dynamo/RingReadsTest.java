package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.BudgetShare;
import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.dynamo.api.RingMemory;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Gets, ranges and read repair. */
class RingReadsTest extends RingFixture {

    /** Cuts a node off, and keeps anti-entropy from doing the work of reads. */
    private void onlyReadsWithout(RingNode away) {
        cluster.loss =
                (from, to, message) ->
                        from == away || to == away || message instanceof RingMessage.Pull;
    }

    @Test
    void oneReadRepairsAndSaysSoAndTheNextHasNothingToDo() {
        RingReply.Receipt milk = done(tryPut(a, 3, "milk"));
        onlyReadsWithout(c);
        RingReply.Receipt tea = done(call(a, write(2, CART, "tea", milk.context())));
        putKeys(a, 2, "makes the clocks differ");
        onlyReadsWithout(b);
        RingReply.Found read = found(tryGet(a, 2));
        assertEquals(List.of(a.id, c.id), read.responders());
        assertEquals(
                List.of(
                        new RingReply.Repaired(
                                c.id, CART, List.of(tea.dot()), List.of(milk.dot()))),
                read.repairs());
        assertEquals(List.of("tea"), stored(c));
        assertEquals(List.of(), found(tryGet(a, 2)).repairs());
        assertEquals(1, a.count(RingStatus.Count.READ_REPAIRS));
    }

    @Test
    void aLateRepairUndoesNoWriteAndNoDelete() {
        List<RingMessage.Merge> rows = capture(RingMessage.Merge.class);
        put(a, 3, "tea", put(a, 3, "milk"));
        deliver(a, c, rows.getFirst());
        assertEquals(List.of("tea"), stored(c));
        delete(a, 3);
        settle();
        deliver(a, c, rows.getFirst());
        assertEquals(Row.NONE, c.rows().row(CART));
    }

    @Test
    void aValueIsVisibleOnlyOnceItCannotVanish() {
        lose(RingMessage.Merge.class, RingMessage.Pull.class);
        put(a, 1, "milk");
        assertRefused(RingReply.Reason.NOT_CONFIRMED, tryGet(a, 2));
        found(call(a, new RingRequest.Get(CART, RingRequest.RepairMode.BACKGROUND, options(2))));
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
        List<RingReply> replies = new ArrayList<>();
        for (int i = 0; i < 10; i++)
            a.call(
                    new RingRequest.Get(CART, RingRequest.RepairMode.CONFIRMED, options(1)),
                    replies::add);
        await(() -> !replies.isEmpty());
        assertEquals(4, replies.size());
        await(() -> replies.size() == 10);
    }

    @Test
    void aRangeMergesPagesThatEndAtDifferentKeys() {
        begin(3, TIGHT);
        put(a, 3, "milk");
        lose(RingMessage.Merge.class, RingMessage.Compare.class);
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
                            RingValues.write(
                                    gone,
                                    Optional.empty(),
                                    BLIND,
                                    RingRequest.QuorumMode.REPLICAS,
                                    options(2))));
        }
        put(a, 2, "milk");
        var first =
                new RingRequest.Range(
                        Bytes.EMPTY, Bytes.EMPTY, 1, RingRequest.RepairMode.CONFIRMED, options(2));
        assertEquals(1, found(call(a, first)).items().size());
    }

    /** All reads begin before the first large answer shows how much they take. */
    @Test
    void repairsThatWaitStayWithinTheMemoryForRequests() {
        BudgetShare held = BudgetShare.of(1 << 20);
        cluster.memory =
                () ->
                        new RingMemory(
                                BudgetShare.of(1 << 25), held.newShare(), BudgetShare.of(1 << 25));
        a.restart();
        lose(RingMessage.Merge.class, RingMessage.Pull.class);
        put(b, 1, "x".repeat(1 << 18));
        a.fillDisk();
        List<RingReply> replies = new ArrayList<>();
        for (int i = 0; i < 12; i++)
            a.call(
                    new RingRequest.Get(CART, RingRequest.RepairMode.CONFIRMED, options(2)),
                    replies::add);
        time.advance(100);
        assertEquals(12 - 4, replies.size());
    }

    @Test
    void theMessagesOfAllRingsShareOneBudget() {
        BudgetShare ofOthers = BudgetShare.of(1 << 20);
        cluster.memory =
                () ->
                        new RingMemory(
                                BudgetShare.of(1 << 25),
                                BudgetShare.of(1 << 25),
                                ofOthers.newShare());
        a.restart();
        time.advance(10);
        ofOthers.hold(1 << 20);
        var large = new Sibling(Dot.first(1, 1), 0, Optional.of(Bytes.wrap(new byte[1 << 16])));
        var envelope =
                new RingEnvelope(1, new RingMessage.Merge(1, CART, Row.of(large, DotSet.NONE)));
        List<RingMessage.Merged> responses = capture(RingMessage.Merged.class);
        for (int i = 0; i < 5; i++) a.post(new ReplicaInput.FromPeer(b.id, envelope));
        time.advance(10);
        assertEquals(1, responses.size());
        ofOthers.hold(0);
        assertEquals(1 << 20, ofOthers.capacity());
    }
}
