package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.Owner;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Decision;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Route;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** The lost site has gone on after the standby's last entry. */
class PromotionEpochTest {
    private static final long TTL = 60_000_000_000L;
    private static final NodeId EAST = new NodeId("e1");
    private static final NodeId WEST = new NodeId("w1");
    private static final Members BOTH = Members.withoutAddresses(List.of(EAST), List.of(WEST));

    private final TxnGroups groups = new TxnGroups(TxnGroups.Hardship.RESTART);
    private final TxnGroups.Group first = groups.a;

    private static void promote(TxnGroups.Group group, long epoch) {
        group.apply(
                BOTH.promoted(List.of(WEST), epoch).entry(1, group.state.applied().index() + 1));
    }

    @Test
    void revisionsJumpAndWatchesOfLostOnesEnd() {
        first.apply(first.put("k", "kept"));
        long last = first.state.revision();

        promote(first, 1);

        assertEquals(1, first.state.epoch());
        assertEquals(Optional.of("kept"), first.get("k"));
        assertTrue(first.state.revision() >= last + NewEpoch.FAILOVER_JUMP_MIN);
        assertEquals(last + 1, first.state.jumps().watchableFrom(last + 1));
        assertEquals(first.state.revision(), first.state.jumps().watchableFrom(last + 2));
    }

    @Test
    void aLaterMembershipOfTheSameEpochChangesNothing() {
        promote(first, 1);
        long revision = first.state.revision();

        promote(first, 1);

        assertEquals(revision, first.state.revision());
    }

    @Test
    void aGroupThatHasMissedAnEpochPassesItsRevisions() {
        promote(groups.b, 1);
        promote(groups.c, 2);

        assertTrue(
                groups.c.state.revision()
                        >= groups.b.state.revision() + NewEpoch.FAILOVER_JUMP_MIN);
    }

    @Test
    void aRestoreFromBeforeFourPromotionsPassesTheirNumbers() {
        TxnGroups.Group restored = new TxnGroups(TxnGroups.Hardship.NONE).a;
        for (int epoch = 1; epoch <= 4; epoch++) promote(first, epoch);
        // This cluster id has the shortest jump.
        assertTrue(restored.state.beginEpoch(0, Members.NONE, 0));

        assertTrue(restored.state.revision() > first.state.revision() + NewEpoch.FAILOVER_JUMP_MIN);
        assertTrue(register(restored) > register(first) + NewEpoch.FAILOVER_JUMP_MIN);
        assertTrue(create(restored) > create(first) + NewEpoch.FAILOVER_KEYSPACES_JUMP);
    }

    @Test
    void aLeaseGetsItsFullTimeAgain() {
        first.apply(new Command.GrantLease(7, TTL));
        first.apply(new Command.ExpireLeases(TTL - 1));

        promote(first, 1);

        first.apply(new Command.ExpireLeases(2 * TTL - 2));
        assertEquals(1, first.state.leases(Owner.ANYONE).size());
        first.apply(new Command.ExpireLeases(2 * TTL));
        assertEquals(0, first.state.leases(Owner.ANYONE).size());
    }

    @Test
    void registeredClientsAreRefusedAndIdsAreNotGivenAgain() {
        long old = register(first);

        promote(first, 1);

        var put = new Command.Once(old, 1, 1, CommandCodec.encode(first.put("k", "v")));
        assertEquals(TxnGroups.refused(new Rejection.UnknownClient(old)), first.apply(put));
        assertTrue(register(first) >= old + NewEpoch.FAILOVER_JUMP_MIN);
    }

    private static long register(TxnGroups.Group in) {
        Outcome outcome = in.apply(new Command.RegisterClient(TTL, Command.Order.ANY));
        return assertInstanceOf(Outcome.Registered.class, outcome).client();
    }

    @Test
    void numbersOfKeyspacesAreNotGivenAgain() {
        promote(first, 1);

        assertTrue(create(first) > groups.c.keyspace + NewEpoch.FAILOVER_KEYSPACES_JUMP);
    }

    private static int create(TxnGroups.Group in) {
        in.apply(UsersFixture.create("new"));
        return in.state.keyspaces().named("new").orElseThrow().id();
    }

    @Test
    void anUndecidedTransactionIsAborted() {
        first.apply(TxnGroups.txn(first.writes("1"), groups.b.writes("1")));

        promote(first, 1);

        assertInstanceOf(Outcome.Put.class, first.apply(first.put("k", "unlocked")));
        assertInstanceOf(
                Decision.Abort.class,
                first.state.txns().coordinated().iterator().next().decision().orElseThrow());
    }

    @Test
    void aGroupOnAllMembersThatARecordNamesAsLostHasNoReplicas() {
        var route = new Route.InGroup(EngineKind.RAFT, BOTH);
        first.apply(new Command.CreateRoutedKeyspace(UsersFixture.create("gone"), route));
        first.apply(new Command.CreateRoutedKeyspace(UsersFixture.create("kept"), route));
        promote(first, 1);

        first.apply(
                new Command.RecordLosses(
                        List.of(
                                KeyspaceLoss.of("gone", KeyspaceLoss.Extent.LOST),
                                KeyspaceLoss.of("kept", KeyspaceLoss.Extent.LAG))));

        KeyspaceLocation gone = first.state.directory().named("gone").orElseThrow();
        assertTrue(gone.isLost());
        assertEquals(Optional.empty(), gone.replicaOn(WEST));
        assertEquals(1, first.state.directory().placement().lossesOf(gone.group()));
        assertEquals(route, first.state.directory().named("kept").orElseThrow().route());
    }

    @Test
    void aReplicaThatIsCatchingUpKeepsItsRingFromVersionTenOn() {
        var settings = new RingSettings(2, 1, 1, RingSettings.Conflict.SIBLINGS);
        var seats =
                List.of(new Ring.Seat(EAST, Ring.Stage.FULL), new Ring.Seat(WEST, Ring.Stage.NEW));
        var ring = new Ring(settings, Bytes.wrap(new byte[Ring.SECRET_BYTES]), 1, seats);
        first.apply(
                new Command.CreateRoutedKeyspace(
                        UsersFixture.create("carts"), new Route.OnRing(ring)));
        var carts = first.state.directory().named("carts").orElseThrow();
        assertTrue(carts.isEmptiedWithAllBut(List.of(WEST), false));

        promote(first, 1);

        assertEquals(carts.group(), first.state.directory().named("carts").orElseThrow().group());
    }

    @Test
    void aSoleSurvivorBeginsAnEpochTooAndKeepsTheRingsThatItLacks() {
        var ring =
                Ring.create(
                        new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS),
                        Bytes.wrap(new byte[Ring.SECRET_BYTES]),
                        List.of(EAST),
                        Zones.NONE);
        first.apply(
                new Command.CreateRoutedKeyspace(
                        UsersFixture.create("carts"), new Route.OnRing(ring)));
        var carts = first.state.directory().named("carts");
        Members alone = Members.withoutAddresses(List.of(WEST), List.of()).inEpoch(1);
        first.apply(alone.entry(1, first.state.applied().index() + 1));

        assertEquals(1, first.state.epoch());
        assertTrue(first.state.revision() >= NewEpoch.FAILOVER_JUMP_MIN);
        assertEquals(carts, first.state.directory().named("carts"));
        promote(first, 2);
        assertEquals(
                List.of(WEST),
                first.state
                        .directory()
                        .named("carts")
                        .orElseThrow()
                        .ring()
                        .orElseThrow()
                        .replicas());
    }
}
