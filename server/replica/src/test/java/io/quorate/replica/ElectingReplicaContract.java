package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.placement.PlacementChange;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What holds too for a replica whose engine elects its leaders. */
abstract class ElectingReplicaContract extends ReplicaContract {

    private static long term(ReplicaMember member) {
        return member.status().engine().round();
    }

    @Test
    void theTimeoutSlackCoversTheDelayThatBroughtItAndALaterSilence() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        cluster.putUntilDone("warm", "up");
        ReplicaMember leader = cluster.leader();
        long term = term(leader);
        cluster.write(new Command.GrantLease(7, 1_000_000_000));
        cluster.pause(1_500);
        cluster.setTimeoutSlack(2_000);
        cluster.run(100);
        assertInstanceOf(
                Outcome.Leased.class,
                cluster.write(new Command.KeepAliveLease(7)).outcome().orElseThrow());
        cluster.disturb(_ -> ReplicaCluster.Fate.LOST);
        cluster.run(2_000);
        assertEquals(EngineStatus.Role.LEADER, leader.status().engine().role());
        assertEquals(term, term(leader));
        cluster.run(1_000);
        assertNotEquals(EngineStatus.Role.LEADER, leader.status().engine().role());
    }

    @Test
    void theTimeoutSlackDoesNotDelayAnElectionAfterAKill() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        cluster.putUntilDone("warm", "up");
        ReplicaMember killed = cluster.leader();
        cluster.setTimeoutSlack(2_000);
        killed.crash();
        List<ReplicaMember> others =
                cluster.members().stream().filter(its -> its != killed).toList();
        others.forEach(other -> other.post(new ReplicaInput.PeerClosed(killed.id())));
        cluster.run(100);
        assertTrue(
                others.stream()
                        .anyMatch(other ->
                                other.status().engine().role() == EngineStatus.Role.LEADER));
    }

    @Test
    void aFullDiskTakesChangesOfMembersAndOfPlacementWhileItHasAReserve() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        cluster.upgradeVersion();
        cluster.putUntilDone("k", "v");
        ReplicaMember leader = cluster.leader();
        cluster.members().forEach(member -> member.post(new ReplicaInput.JournalSpace(false)));
        var learner = new TreeMap<>(Map.of(cluster.absentNode("n4"), "n4:7201"));
        var add = new MembershipChange.AddLearners(learner);
        var drain = new Command.ChangePlacement(new PlacementChange.SetDraining(leader.id(), true));

        leader.liveStore().leaveFree(0);
        assertEquals(Optional.of(new Failure.NoSpace()), cluster.change(leader, add).failure());
        assertEquals(Optional.of(new Failure.NoSpace()), cluster.write(drain).failure());

        leader.liveStore().leaveFree(2 << 20);
        assertTrue(cluster.change(leader, add).isDone());
        assertTrue(cluster.write(drain).isDone());
    }
}
