package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.replica.Arrival;
import io.quorate.replica.ChangeAnswer;
import io.quorate.replica.Failure;
import io.quorate.replica.Standing;

import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/** The operator changes the write quorum of a Paxos group beside group 1, at any time. */
final class WriteQuorums {

    private static final long PAUSE_MEAN_NANOS = 600_000_000;

    private final Groups groups;
    private final Cluster cluster;
    private final Healing healing;
    private final SplittableRandom random;

    WriteQuorums(Groups groups, Cluster cluster, Healing healing) {
        this.groups = groups;
        this.cluster = cluster;
        this.healing = healing;
        random = groups.first().world().randomness().of("write quorums");
    }

    void goOn() {
        healing.after(Randomness.exponential(random, PAUSE_MEAN_NANOS), this::change);
    }

    private void change() {
        for (SimulatedGroup group : groups.homes()) {
            if (group.world().invariants().kind() != EngineKind.PAXOS) continue;
            for (SimulatedHost host : cluster.hosts()) {
                if (host.replica(group.id()).filter(SimulatedReplica::leads).isPresent())
                    ask(group, host);
            }
        }
        goOn();
    }

    private void ask(SimulatedGroup group, SimulatedHost leader) {
        Members members = group.memberships().committedMembers();
        if (members.voters().size() <= 3 && members.writeQuorum() == Members.MAJORITY) return;
        int size = members.writeQuorum() == Members.MAJORITY ? 2 : Members.MAJORITY;
        var change = new MembershipChange.WriteQuorum(size);
        World world = group.world();
        long chosen = world.ledger().committed();
        world.event("asks", leader.index(), size, change);
        leader.ask(
                group.id(),
                new Arrival.Change(
                        change,
                        new ChangeAnswer() {
                            @Override
                            public void done(Standing standing, Optional<NodeId> newLeader) {
                                requireHeld(world, cluster, size, chosen);
                                world.saw(Situation.WRITE_QUORUM_OF_A_HOME_CHANGED);
                            }

                            @Override
                            public void failed(Failure failure) {}
                        }));
    }

    /**
     * A change of the write quorum is done when so many voters hold all that was chosen before. A
     * disk that has lost records may have held it.
     */
    static void requireHeld(World world, Cluster cluster, int size, long chosen) {
        Set<NodeId> voters = world.invariants().memberships().committedMembers().voters();
        int majority = voters.size() / 2 + 1;
        int needed = size == Members.MAJORITY ? majority : Math.min(size, majority);
        long holders =
                voters.stream()
                        .map(cluster::host)
                        .filter(
                                host ->
                                        host.isLost()
                                                || world.invariants().holds(host.index(), chosen))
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
