package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.Report;
import io.quorate.core.dynamo.RingStatus;
import io.quorate.core.dynamo.Session;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What a member does not do while it is outside, joining, corrupt or full. */
class ReplicaGuardsTest extends ScriptedScene {

    private static final Message WALK = new Message.Walk(1, Bytes.utf8("a"));
    private static final Message PULL = new Message.Pull(Dots.of(DOT));
    private static final Message OFFER =
            new Message.Compared(report(Condition.SERVING, Dots.of(DOT)));

    private static Message missing(Row row) {
        return new Message.Missing(new TreeMap<>(Map.of(DOT, CART)), page(row), Dots.NONE);
    }

    @Test
    void aDamagedReplicaAndAnOutsiderPassNoRowsOn() {
        assertEquals(1, answers(Message.Walked.class, b, c, WALK).size());
        assertEquals(1, answers(Message.Missing.class, b, c, PULL).size());
        damage(c);
        for (RingNode unsound : List.of(c, outsider)) {
            assertEquals(
                    List.of(),
                    answers(
                            Message.Walked.class,
                            b,
                            unsound,
                            new Message.Walk(1, Bytes.utf8("z"))));
            assertEquals(List.of(), answers(Message.Missing.class, b, unsound, PULL));
        }
    }

    @Test
    void onlyAHolderMayWalk() {
        assertEquals(List.of(), answers(Message.Walked.class, outsider, c, WALK));
    }

    @Test
    void anOutsiderAndAFullDiskStoreNoRow() {
        c.fillDisk();
        for (RingNode member : List.of(c, outsider)) {
            deliver(b, member, new Message.Merge(1, CART, MILK));
            deliver(b, member, missing(MILK));
            assertEquals(0, member.status().keys());
        }
    }

    @Test
    void aJoiningReplicaCoordinatesNoWrite() {
        startJoining(c);
        assertRefused(Reply.Reason.TOO_FEW_REPLICAS, tryPut(c, 1, "milk"));
    }

    @Test
    void onePageIsPulledAtATimeAndNoneToAFullDisk() {
        c.fillDisk();
        assertEquals(List.of(), answers(Message.Pull.class, b, c, OFFER));
        c.mend();
        assertEquals(List.of(PULL), answers(Message.Pull.class, b, c, OFFER));
        assertEquals(List.of(), answers(Message.Pull.class, b, c, OFFER));
    }

    @Test
    void aPulledPageHasNoMoreBytesThanTheLimit() {
        putKeys(a, 1, "first");
        put(a, 1, "x".repeat(1 << 20));
        List<Message.Missing> pages =
                answers(Message.Missing.class, b, a, new Message.Pull(a.clock().seen()));
        assertEquals(1, pages.getFirst().changes().size());
    }

    @Test
    void aFullDiskIsNotAskedToPrune() {
        beginApart(1, SMALL_PAGES);
        put(a, 1, "milk");
        a.fillDisk();
        time.pass(3_000);
        assertEquals(1, a.status().changes());
    }

    @Test
    void anOutsiderComparesWithNobody() {
        List<Message.Compare> asked = overhear(Message.Compare.class);
        cluster.replicas().forEach(RingNode::crash);
        outsider.restart();
        time.pass(3_000);
        assertEquals(List.of(), asked);
        assertEquals(List.of(), outsider.status().peers());
    }

    @Test
    void anOutsiderThatLosesEntriesReportsNoLoss() {
        outsider.tearJournal(0);
        time.pass(100);
        assertEquals(0, outsider.count(RingStatus.Count.LOSSES));
    }

    @Test
    void onlyAHolderCanShowThatThisReplicaHasLostWrites() {
        var knowsMore =
                new Message.Compared(
                        new Report(Condition.SERVING, Dots.NONE, Dots.NONE, 0, true, Dots.of(DOT)));
        deliver(outsider, c, knowsMore);
        assertTrue(c.serves());
        deliver(b, c, knowsMore);
        assertFalse(c.serves());
    }

    @Test
    void anOlderRingIsNotAdopted() {
        Ring old = cluster.ring;
        Ring next = old.after(new RingChange.Follow(), List.of(a.id, b.id), Zones.NONE);
        deliver(b, a, new Message.NewRing(next));
        deliver(b, a, new Message.NewRing(old));
        assertEquals(next, a.status().ring());
    }

    @Test
    void aWriteIsCoordinatedForAMemberWithAnOlderRing() {
        deliver(
                b,
                a,
                new Message.NewRing(
                        cluster.ring.after(
                                new RingChange.Follow(), List.of(a.id, b.id), Zones.NONE)));
        var write =
                new Message.Coordinate(
                        1,
                        CART,
                        Optional.of(CART),
                        Dots.NONE,
                        1,
                        Call.Counting.REPLICAS,
                        1_000_000_000,
                        Session.NONE);
        done(answers(Message.Coordinated.class, outsider, a, write).getFirst().reply());
    }

    @Test
    void aScrubOfADamagedReplicaGoesOnAfterARestart() {
        beginApart(1, SMALL_PAGES);
        putKeys(a, 1, "a", "b", "c", "d", "e", "f", "g", "h");
        Dots seen = a.clock().seen();
        a.rot(CART);
        a.call(new Call.Get(CART, Call.Repair.BACKGROUND, terms(1)), _ -> {});
        await(() -> a.status().condition() == Condition.DAMAGED);
        time.pass(5);
        a.restart();
        await(a::serves);
        assertTrue(a.clock().seen().covers(seen), "a lone replica gives up its clock");
    }
}
