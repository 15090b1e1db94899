package io.quorate.simulation.fault;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/** The operator changes the write quorum of a Paxos group beside group 1, at any time. */
public final class WriteQuorumOperator {

    private static final long PAUSE_MEAN_NANOS = 600_000_000;

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final SplittableRandom random;

    public WriteQuorumOperator(
            SimulatedGroups groups, SimulatedCluster cluster, FaultHealer healer) {
        this.groups = groups;
        this.cluster = cluster;
        this.healer = healer;
        random = groups.first().world().randomness().of("write quorums");
    }

    public void scheduleNext() {
        healer.after(Randomness.exponential(random, PAUSE_MEAN_NANOS), this::change);
    }

    private void change() {
        for (SimulatedGroup group : groups.locations()) {
            if (group.world().invariants().kind() != EngineKind.PAXOS) continue;
            for (SimulatedHost host : cluster.hosts()) {
                if (host.replica(group.id()).filter(SimulatedReplica::leads).isPresent())
                    ask(group, host);
            }
        }
        scheduleNext();
    }

    private void ask(SimulatedGroup group, SimulatedHost leader) {
        Members members = group.memberships().committedMembers();
        if (members.voters().size() <= 3 && members.writeQuorum() == Members.MAJORITY) return;
        int size = members.writeQuorum() == Members.MAJORITY ? 2 : Members.MAJORITY;
        var change = new MembershipChange.WriteQuorum(size);
        World world = group.world();
        long chosen = world.history().committed();
        world.event("asks", leader.index(), size, change);
        leader.ask(
                group.id(),
                new ReplicaInput.Change(
                        change,
                        new ChangeCallback() {
                            @Override
                            public void done(ReplicaPosition standing, Optional<NodeId> newLeader) {
                                requireHeld(world, cluster, size, chosen);
                                world.hit(Situation.WRITE_QUORUM_OF_A_HOME_CHANGED);
                            }

                            @Override
                            public void failed(Failure failure) {}
                        }));
    }

    /**
     * A change of the write quorum is done when so many voters hold all that was chosen before. A
     * disk that has lost records may have held it.
     */
    static void requireHeld(World world, SimulatedCluster cluster, int size, long chosen) {
        Set<NodeId> voters = world.invariants().memberships().committedMembers().voters();
        int majority = voters.size() / 2 + 1;
        int needed = size == Members.MAJORITY ? majority : Math.min(size, majority);
        long holders =
                voters.stream()
                        .map(cluster::host)
                        .filter(host ->
                                host.isLost() || world.invariants().holds(host.index(), chosen))
                        .count();
        InvariantViolation.require(
                holders >= needed,
                "the write quorum is %d, and %d of %s hold the log up to %d",
                needed,
                holders,
                voters,
                chosen);
    }
}
