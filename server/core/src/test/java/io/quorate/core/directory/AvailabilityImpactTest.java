package io.quorate.core.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingAlteration;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** What the operator is told of a stop or a removal that meets a group or a ring in trouble. */
final class AvailabilityImpactTest {

    private static final AvailabilityImpact NOT_CONCERNED =
            AvailabilityImpact.safe("is not concerned");

    /** n1, n2 and n3 are its replicas. */
    private static final Ring RING =
            Ring.create(
                    new RingSettings(3, 2, 2, RingSettings.Conflict.SIBLINGS),
                    Bytes.wrap(new byte[Ring.SECRET_BYTES]),
                    ids(1, 2, 3),
                    Zones.NONE);

    private static SortedSet<NodeId> ids(int... numbers) {
        var ids = new TreeSet<NodeId>();
        for (int number : numbers) ids.add(new NodeId("n" + number));
        return ids;
    }

    @Test
    void aGroupWithoutAQuorumDoesNotBlockTheStopOfANodeWithoutAVote() {
        var group = new GroupAvailability(ids(1, 2, 3), ids(), 0, false, ids(1, 4), ids(1, 4));
        assertEquals(NOT_CONCERNED, group.ofStop(ids(4)));
    }

    @Test
    void aRingWithoutAQuorumDoesNotBlockTheStopOfAnOutsider() {
        assertEquals(NOT_CONCERNED, new RingAvailability(RING, ids(1, 4), ids(1)).ofStop(ids(4)));
    }

    @Test
    void aRemovalMustLeaveTheQuorumsThatAnAlterationLeadsTo() {
        var goal = new RingSettings(3, 1, 3, RingSettings.Conflict.SIBLINGS);
        Ring altered = RingAlteration.begin(RING, new Ring.Target(goal, RING.replicas()));
        assertEquals(
                AvailabilityImpact.unsafe(
                        "is being altered to need 3 replicas; too few voters would be left"),
                new RingAvailability(altered, ids(1, 2), ids(1, 2))
                        .ofChange(
                                Members.withoutAddresses(ids(1, 2, 3), List.of()),
                                Members.withoutAddresses(ids(1, 2), List.of()).target(),
                                Zones.NONE,
                                false));
    }

    @Test
    void aRingInWhichNobodyServesWaitsForSilentLeaversAndLosesNothing() {
        AvailabilityImpact impact =
                new RingAvailability(RING, ids(3, 4, 5), ids())
                        .ofChange(
                                Members.withoutAddresses(ids(1, 2, 3, 4, 5), List.of()),
                                Members.withoutAddresses(ids(3, 4, 5), List.of()).target(),
                                Zones.NONE,
                                false);
        assertEquals(
                "would have 0 of 3 replicas, and needs 2 for R=2 W=2;"
                        + " no replica can join without: n1, n2",
                impact.reason());
    }
}
