package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.ClusterUpdate;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.core.store.Store;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Changes of the copies, the quorums, the replicas and the limits; and repair. */
class AlterationTest extends RingFixture {

    private final RingRequest.Options defaults =
            RingValues.options(OptionalInt.empty(), 0, RingSession.NONE);

    private void alter(int r, int w, RingNode... replicas) {
        cluster.alter(replicas.length, r, w, Stream.of(replicas).map(node -> node.id).toList());
    }

    /** Each write is done, and the next read shows it, at whichever member. */
    private void assertServesUntilAltered() {
        for (int i = 0; cluster.ring.target().isPresent(); i++) {
            assertTrue(i < 5_000, cluster.ring::toString);
            Bytes key = Bytes.utf8("k" + cluster.ring.version() + "-" + i);
            var write =
                    RingValues.write(
                            key,
                            Optional.of(key),
                            BLIND,
                            RingRequest.QuorumMode.REPLICAS,
                            defaults);
            done(call(cluster.nodes.get(i % cluster.nodes.size()), write));
            var read = new RingRequest.Get(key, RingRequest.RepairMode.CONFIRMED, defaults);
            assertEquals(
                    1,
                    found(call(cluster.nodes.get((i + 2) % cluster.nodes.size()), read))
                            .items()
                            .getFirst()
                            .values()
                            .size());
            time.advance(20);
        }
    }

    @Test
    void oneCopyGrowsToFiveMovesAndShrinksAgainWhileItServes() {
        begin(6, new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS), RingLimits.defaults());
        RingNode[] all = cluster.nodes.toArray(RingNode[]::new);
        put(a, 1, "milk");
        alter(3, 3, Arrays.copyOfRange(all, 0, 5));
        assertServesUntilAltered();
        assertAllConvergeTo("milk");
        alter(1, 5, Arrays.copyOfRange(all, 1, 6));
        assertServesUntilAltered();
        alter(1, 1, a);
        assertServesUntilAltered();
        assertAllConvergeTo("milk");
        assertEquals(List.of(a.id), cluster.ring.holders());
        for (RingNode former : cluster.nodes.subList(1, 6)) assertEquals(0, former.status().keys());
    }

    @Test
    void aReplicaThatLagsOnAFullDiskMovesAwayWhileItsReserveLasts() {
        begin(4, new RingSettings(3, 2, 2, RingSettings.Conflict.SIBLINGS), RingLimits.defaults());
        a.post(new ReplicaInput.JournalSpace(false));
        a.disk.store.leaveFree(2 * Store.DELETES_FREE_BYTES_MIN - 1);
        put(b, 2, "milk");
        alter(2, 2, b, c, cluster.nodes.getLast());
        time.advance(10_000);
        assertEquals(List.of(a.id, b.id, c.id), cluster.ring.holders());

        a.disk.store.leaveFree(2 * Store.DELETES_FREE_BYTES_MIN);
        await(() -> !cluster.ring.holders().contains(a.id));
        assertAllConvergeTo("milk");
    }

    @Test
    void moreCopiesTakeNoSiblingsThatWouldNotFitTheOldOnes() {
        begin(3, new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS), RingLimits.defaults());
        String large = "x".repeat(1_000_000);
        for (int i = 0; i < 5; i++) put(a, 1, large);
        alter(2, 2, a, b, c);
        await(() -> cluster.ring.target().isEmpty());
        assertRefused(RingReply.Reason.SIBLINGS_FULL, tryPut(b, 1, large));
    }

    @Test
    void aBackupOfARingThatWaitsForMoreCopiesHasTheOldSettings() {
        begin(3, new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS), RingLimits.defaults());
        RingSettings before = cluster.ring.settings();
        c.crash();
        alter(2, 2, a, b, c);
        settle();
        assertEquals(before, cluster.ring.restored(7).settings());
    }

    @Test
    void aLowerRWaitsUntilAllHaveTheWritesOfTheLowerW() {
        lose(RingMessage.Merge.class, RingMessage.Missing.class);
        put(a, 1, "milk");
        alter(1, 3, a, b, c);
        settle();
        assertEquals(
                new RingSettings(3, 2, 2, RingSettings.Conflict.SIBLINGS), cluster.ring.settings());
        assertAllConvergeTo("milk");
        assertEquals(
                new RingSettings(3, 1, 3, RingSettings.Conflict.SIBLINGS), cluster.ring.settings());
    }

    @Test
    void quorumsThatPromiseNothingHoldAtOnceWhileReplicasAreDown() {
        b.crash();
        c.crash();
        alter(1, 1, a, b, c);
        time.advance(100);
        done(
                call(
                        a,
                        RingValues.write(
                                CART,
                                Optional.of(CART),
                                BLIND,
                                RingRequest.QuorumMode.REPLICAS,
                                defaults)));
    }

    @Test
    void aMemberThatIsDownIsNotAddedAndALeaverThatIsDownIsNotGivenUp() {
        begin(4, new RingSettings(2, 1, 2, RingSettings.Conflict.SIBLINGS), RingLimits.defaults());
        c.crash();
        alter(1, 2, a, c);
        settle();
        assertEquals(List.of(a.id, b.id), cluster.ring.holders());
        c.start();
        await(() -> !cluster.ring.at(Ring.Stage.LEAVING).isEmpty());
        b.crash();
        settle();
        assertEquals(List.of(b.id), cluster.ring.at(Ring.Stage.LEAVING));
    }

    @Test
    void aNewcomerThatDiesIsTakenBackAtOnce() {
        begin(3, new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS), RingLimits.defaults());
        var write =
                RingValues.write(
                        CART, Optional.of(CART), BLIND, RingRequest.QuorumMode.REPLICAS, defaults);
        alter(1, 1, b);
        await(() -> !cluster.ring.joining().isEmpty());
        b.crash();
        time.advance(100);
        assertInstanceOf(RingReply.Unknown.class, call(a, write));
        alter(1, 1, a);
        time.advance(100);
        done(call(a, write));
    }

    @Test
    void aNewSeatWithAnEmptyStoreIsNoFounder() {
        begin(4, RingLimits.defaults());
        RingNode fourth = cluster.nodes.get(3);
        put(a, 3, "milk");
        alter(2, 3, a, b, c, fourth);
        settle();
        cluster.cutOff(fourth);
        fourth.wipe();
        settle();
        assertEquals(ReplicaCondition.JOINING, fourth.status().condition());
    }

    @Test
    void aKeyspaceAtItsLimitTakesNoMoreKeysButChangesAndDeletes() {
        for (RingNode node : cluster.nodes)
            node.post(new ReplicaInput.RingUpdate(new ClusterUpdate.Quota(1, 12)));
        Bytes context = put(a, 3, "milk");
        assertRefused(
                RingReply.Reason.KEYSPACE_FULL, call(b, write(2, Bytes.utf8("k"), "", BLIND)));
        assertRefused(
                RingReply.Reason.KEYSPACE_FULL, call(b, write(2, CART, "nine more", context)));
        put(b, 3, "eight of", context);
        delete(c, 3);
        putKeys(c, 3, "k");
    }

    @Test
    void aRepairNamesWhoIsSilentOrBehindAndEndsWhenAllAgree() {
        begin(4, RingLimits.defaults());
        RingNode outside = cluster.nodes.get(3);
        var repair = new RingRequest.Repair(defaults);
        List<NodeId> all = List.of(a.id, b.id, c.id);
        cluster.cutOff(c);
        put(a, 2, "milk");
        assertEquals(new RingReply.Compared(all, List.of(), List.of(c.id)), call(a, repair));
        lose(RingMessage.Missing.class, RingMessage.Hints.class);
        assertEquals(new RingReply.Compared(all, List.of(c.id), List.of()), call(outside, repair));
        cluster.heal();
        assertEquals(new RingReply.Compared(all, List.of(), List.of()), call(outside, repair));
        assertEquals(List.of("milk"), stored(c));
    }
}
