package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Route;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.placement.Zones;
import io.quorate.replica.api.Failure;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Only the first members of a restored cluster have the rows of its rings. */
final class RestoredRingTest {

    private final ReplicaCluster cluster =
            new ReplicaCluster(3, ReplicaLimits.defaults(), CorruptionReplicaTest::engine);

    @Test
    void noMemberIsAddedUntilTheRingHasReplicas() {
        GroupId ring = createRestoredRing();
        var add =
                new MembershipChange.AddLearners(
                        new TreeMap<>(Map.of(cluster.absentNode("n4"), "")));
        assertEquals(Optional.of(new Failure.ChangeInProgress()), change(add).failure());

        commit(new Command.ChangeRing(ring, new RingChange.Follow()));
        assertEquals(Optional.empty(), change(add).failure());
    }

    @Test
    void aMemberCanBeRemovedMeanwhile() {
        createRestoredRing();
        ReplicaMember leader = cluster.leader();
        NodeId follower =
                ids().stream().filter(id -> !id.equals(leader.id())).findFirst().orElseThrow();
        var remove = new MembershipChange.Remove(new TreeSet<>(Set.of(follower)));
        assertEquals(Optional.empty(), change(remove).failure());
    }

    private GroupId createRestoredRing() {
        cluster.upgradeVersion();
        var settings = new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS);
        Ring ring =
                Ring.create(settings, Bytes.wrap(new byte[Ring.SECRET_BYTES]), ids(), Zones.NONE);
        var keyspace =
                new Command.CreateKeyspace(
                        "carts", Keyspace.Replication.QUORUM, KeyspaceLimits.NONE);
        commit(new Command.CreateRoutedKeyspace(keyspace, new Route.OnRing(ring.restored(7))));
        return new GroupId(2);
    }

    private List<NodeId> ids() {
        return cluster.members().stream().map(ReplicaMember::id).toList();
    }

    private void commit(Command command) {
        assertEquals(Optional.empty(), cluster.write(command).failure());
    }

    private RecordedChange change(MembershipChange change) {
        return cluster.change(cluster.leader(), change);
    }
}
