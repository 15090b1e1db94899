package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.ContextSigner;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.replica.dynamo.sim.RingDisk;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Replicas that leave and join. */
class RingChangesTest extends RingFixture {

    @Test
    void theOnlyCopyMovesHoweverLongItsHolderIsAway() {
        begin(3, new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS), TIGHT);
        put(a, 1, "milk");
        putKeys(a, 1, "late");
        Bytes late = Bytes.utf8("late");
        cluster.cutOff(a);
        cluster.replace(a);
        time.advance(100);
        deliver(a, b, new RingMessage.Merge(0, late, a.rows().row(late).fill(DotSet.NONE)));
        settle();
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, tryGet(b, 1));
        assertAllConvergeTo("milk");
        assertTrue(cluster.ring.matchesVoters(cluster.members));
    }

    @Test
    void aLeaverThatWasNotAskedIsNotGivenUp() {
        begin(3, new RingSettings(2, 1, 1, RingSettings.Conflict.SIBLINGS), TIGHT);
        lose(
                RingMessage.Merge.class,
                RingMessage.Missing.class,
                RingMessage.FullSyncResponse.class);
        put(a, 1, "milk");
        settle();
        b.isJournalStalled = true;
        cluster.members.remove(a.id);
        cluster.announce();
        settle();
        b.isJournalStalled = false;
        assertAllConvergeTo("milk");
        assertTrue(cluster.ring.matchesVoters(cluster.members));
    }

    @Test
    void aNewcomerCountsOnlyWhenItHasMetEveryOldQuorum() {
        cluster.cutOff(c);
        put(a, 2, "milk");
        a.crash();
        cluster.cutOff(b);
        cluster.replace(a);
        settle();
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, tryGet(c, 2));
        assertInstanceOf(RingReply.Unknown.class, tryPut(c, 2, "tea"));
        assertAllConvergeTo("milk", "tea");
    }

    @Test
    void aJoinOutlastsScrubsThatTakeLongerThanItsTimeout() {
        begin(3, new RingLimits(1, 1 << 20, 512, 1 << 20, 0, 1 << 20));
        for (int key = 0; key < 500; key++) putKeys(a, 3, "key " + key);
        c.tearJournal(1);
        assertAllConvergeTo();
    }

    @Test
    void aFormerReplicaFindsNoQuorum() {
        cluster.cutOff(a);
        cluster.replace(a);
        await(() -> cluster.ring.matchesVoters(cluster.members));
        cluster.loss = (_, to, message) -> to == c || message instanceof RingMessage.NewRing;
        assertInstanceOf(RingReply.Unknown.class, tryPut(a, 2, "milk"));
    }

    @Test
    void aGapStaysOpenWhileASilentReplicaMayHaveItsWrites() {
        settle();
        cluster.cutOff(c);
        put(a, 2, "milk");
        a.crash();
        cluster.cutOff(b);
        cluster.replace(a);
        settle();
        assertAllConvergeTo("milk");
        assertTrue(c.clock().seen().covers(DotSet.ofSeat(0)));
    }

    @Test
    void readsAndWritesGoOnWithoutTheDirectory() {
        cluster.hasDirectory = false;
        cluster.replace(c);
        c.crash();
        put(a, 2, "milk");
        settle();
        assertEquals(List.of("milk"), get(b, 2));
        cluster.hasDirectory = true;
        assertAllConvergeTo("milk");
    }

    @Test
    void aRingWithoutAFreeVoterHasFewerReplicasUntilOneIsAdded() {
        cluster.cutOff(c);
        put(c, 1, "milk");
        cluster.members.remove(c.id);
        cluster.announce();
        assertAllConvergeTo("milk");
        assertTrue(cluster.ring.matchesVoters(cluster.members));
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, tryPut(a, 3, "tea"));
        RingNode added = cluster.replace(c);
        assertAllConvergeTo("milk");
        assertEquals(3, done(tryPut(added, 3, "tea")).replicas().size());
    }

    @Test
    void aLeaverThatNeverGotTheRowsDoesNotStandInForTheirHolder() {
        RingNode last = removeTheOnlyHolderAndItsSuccessor();
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, tryGet(last, 1));
        a.start();
        assertAllConvergeTo("milk");
        assertTrue(cluster.ring.matchesVoters(cluster.members));
    }

    @Test
    void theOperatorCanGiveUpTheOnlyHolder() {
        RingNode last = removeTheOnlyHolderAndItsSuccessor();
        cluster.propose(new RingChange.Left(cluster.ring.seatOf(a.id).orElseThrow()));
        cluster.propose(new RingChange.Recover());
        settle();
        assertEquals(List.of(), get(last, 1));
        assertTrue(cluster.ring.matchesVoters(cluster.members));
    }

    private RingNode removeTheOnlyHolderAndItsSuccessor() {
        begin(3, new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS), TIGHT);
        put(a, 1, "milk");
        a.crash();
        remove(a);
        remove(cluster.replicas().getFirst());
        return cluster.replicas().getFirst();
    }

    private void remove(RingNode node) {
        cluster.members.remove(node.id);
        cluster.announce();
        settle();
    }

    @Test
    void aReplicaThatHasLostItsRowsGivesNobodyUp() {
        begin(3, new RingSettings(2, 1, 2, RingSettings.Conflict.SIBLINGS), RingLimits.defaults());
        put(a, 2, "milk");
        a.crash();
        b.tearJournal(30);
        remove(a);
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, tryGet(b, 1));
        a.start();
        assertAllConvergeTo("milk");
    }

    @Test
    void aRestoredRingServesWithoutOneOfItsMembers() {
        put(a, 3, "milk");
        restore(a, b);
        assertEquals(List.of("milk"), get(b, 2));
        remove(c);
        assertTrue(cluster.ring.matchesVoters(cluster.members));
    }

    @Test
    void aRestoredMemberThatGetsALaterSeatDoesNotServeTheBackupAgain() {
        begin(3, new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS), TIGHT);
        put(a, 1, "milk");
        restore(a, b, c);
        RingNode holder = cluster.replicas().getFirst();
        put(holder, 1, "tea", context(holder, 1));
        holder.crash();
        remove(holder);
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, tryGet(cluster.replicas().getFirst(), 1));
        holder.start();
        assertAllConvergeTo("tea");
    }

    /** Ends all nodes, and starts some of them on a backup of a. */
    private void restore(RingNode... started) {
        settle();
        a.disk.store.flush();
        RingDisk backup = a.disk.copy();
        cluster.nodes.forEach(RingNode::crash);
        cluster.ring = cluster.ring.restored(7);
        for (RingNode node : started) {
            node.roster = cluster.ring;
            node.restartOn(backup.restored(cluster.ring, node.id));
        }
        settle();
    }

    @Test
    void aRestoredRingTakesNewSeatsAndKeepsItsRows() {
        put(a, 3, "milk");
        restore(a, b, c);
        assertAllConvergeTo("milk");
        assertEquals(3, done(tryPut(a, 3, "tea")).dot().seat());
    }

    @Test
    void aRestoredRingRefusesTheContextsOfTheSavedOne() {
        Bytes context = put(a, 3, "milk");
        restore(a, b, c);
        assertRefused(RingReply.Reason.INVALID, call(a, write(3, CART, "tea", context)));
        assertAllConvergeTo("milk");
    }

    /** A second restore of one backup with the same settings takes the contexts of the first. */
    @Test
    void noWriteIsAcknowledgedThatAContextWouldHide() {
        Bytes ofSeatOfA =
                new ContextSigner(cluster.ring)
                        .sign(CART, DotSet.ofSeat(cluster.ring.seatOf(a.id).orElseThrow()));
        assertRefused(RingReply.Reason.INVALID, call(a, write(3, CART, "milk", ofSeatOfA)));

        put(b, 3, "tea", ofSeatOfA);
        assertRefused(RingReply.Reason.INVALID, tryPut(a, 3, "jam"));
        assertAllConvergeTo("tea");
    }
}
