package io.quorate.replica.node;

import static io.quorate.replica.node.StartupGate.Progress.BEHIND;
import static io.quorate.replica.node.StartupGate.Progress.CAUGHT_UP;
import static io.quorate.replica.node.StartupGate.Progress.UNAVAILABLE;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.Zones;
import io.quorate.replica.node.StartupGate.Progress;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

final class StartupGateTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    private final StartupGate gate = new StartupGate();

    /** The progress in group 1, 2 and so on. Returns whether the gate is open then. */
    private boolean at(long seconds, Progress... groups) {
        var all = new TreeMap<GroupId, Progress>();
        for (Progress progress : groups) all.put(new GroupId(all.size() + 1), progress);
        gate.update(seconds * 1_000_000_000, all);
        return gate.isOpen();
    }

    @Test
    void itWaitsForAGroupThatCanServeHoweverLongAndThenNeverCloses() {
        assertFalse(at(0, CAUGHT_UP, BEHIND, CAUGHT_UP));
        assertFalse(at(3_600, CAUGHT_UP, BEHIND, BEHIND));
        assertEquals(Set.of(new GroupId(2)), gate.awaited());
        assertTrue(at(3_601, CAUGHT_UP, CAUGHT_UP, BEHIND));
        assertTrue(at(3_602, CAUGHT_UP, BEHIND, UNAVAILABLE, BEHIND));
    }

    @Test
    void aGroupThatCannotServeHoldsItForTenSecondsButAnElectionDoesNotOpenIt() {
        assertFalse(at(0, CAUGHT_UP, UNAVAILABLE));
        assertFalse(at(1, CAUGHT_UP, BEHIND));
        assertFalse(at(20, CAUGHT_UP, UNAVAILABLE));
        assertFalse(at(29, CAUGHT_UP, UNAVAILABLE));
        assertTrue(at(30, CAUGHT_UP, UNAVAILABLE));
    }

    @Test
    void aNodeThatStartsWithoutAMajorityStillHasToCatchUpWhenOneComes() {
        assertFalse(at(0, UNAVAILABLE, UNAVAILABLE));
        assertFalse(at(60, UNAVAILABLE, UNAVAILABLE));
        assertEquals(Set.of(), gate.awaited());
        assertFalse(at(61, CAUGHT_UP, UNAVAILABLE));
        assertTrue(at(62, CAUGHT_UP, CAUGHT_UP));
    }

    @Test
    void aReplicaOfARingIsBehindWhileItCanGetWhatItLacks() {
        var level = new RingStatus.Peer(N2, Optional.of(ReplicaCondition.SERVING), 0, false);
        var ahead = new RingStatus.Peer(N3, Optional.of(ReplicaCondition.SERVING), 0, true);
        var silent = new RingStatus.Peer(N3, Optional.empty(), 0, false);
        assertEquals(CAUGHT_UP, inRing(ReplicaCondition.SERVING, level, silent));
        assertEquals(BEHIND, inRing(ReplicaCondition.SERVING, level, ahead));
        assertEquals(UNAVAILABLE, inRing(ReplicaCondition.SERVING, silent));
        assertEquals(BEHIND, inRing(ReplicaCondition.JOINING));
        assertEquals(BEHIND, inRing(ReplicaCondition.JOINING, level, ahead));
        assertEquals(UNAVAILABLE, inRing(ReplicaCondition.JOINING, level, silent));
        assertEquals(CAUGHT_UP, inRing(ReplicaCondition.OUTSIDE));
    }

    @Test
    void aReplicaOnAFullDiskCannotGetWhatItLacks() {
        var level = new RingStatus.Peer(N2, Optional.of(ReplicaCondition.SERVING), 0, false);
        var ahead = new RingStatus.Peer(N3, Optional.of(ReplicaCondition.SERVING), 0, true);
        assertEquals(CAUGHT_UP, CatchUpCheck.of(status(ReplicaCondition.SERVING, level), false));
        assertEquals(
                UNAVAILABLE,
                CatchUpCheck.of(status(ReplicaCondition.SERVING, level, ahead), false));
        assertEquals(
                UNAVAILABLE,
                CatchUpCheck.of(status(ReplicaCondition.JOINING, level, ahead), false));
    }

    private static Progress inRing(ReplicaCondition condition, RingStatus.Peer... peers) {
        return CatchUpCheck.of(status(condition, peers), true);
    }

    private static RingStatus status(ReplicaCondition condition, RingStatus.Peer... peers) {
        var settings = new RingSettings(3, 2, 2, RingSettings.Conflict.SIBLINGS);
        Bytes secret = Bytes.wrap(new byte[Ring.SECRET_BYTES]);
        Ring ring = Ring.create(settings, secret, List.of(N1, N2, N3), Zones.NONE);
        return RingStatus.of(
                RingMetadata.initial(ring, N1), condition, false, List.of(peers), Map.of());
    }
}
