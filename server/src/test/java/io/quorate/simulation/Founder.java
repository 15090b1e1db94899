package io.quorate.simulation;

import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Route;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.replica.Arrival;
import io.quorate.replica.Failure;
import io.quorate.replica.Standing;
import io.quorate.replica.WriteAnswer;

import java.util.List;
import java.util.SplittableRandom;

/** Makes and ends groups while the faults last, and sends clients to most of them. */
final class Founder implements WriteAnswer {

    private static final long LOOK_MEAN_NANOS = 150_000_000;

    /** The most groups of a run, with those that have ended. */
    private static final int EVER_MAX = 8;

    /** At one look of this many, a group is to end. */
    private static final int LOOKS_AN_END = 25;

    private final Groups groups;
    private final Cluster cluster;
    private final Healing healing;
    private final World world;
    private final SplittableRandom random;
    private int known = 1;

    Founder(Groups groups, Cluster cluster, Healing healing) {
        this.groups = groups;
        this.cluster = cluster;
        this.healing = healing;
        world = groups.first().world();
        random = world.randomness().of("founder");
    }

    void begin() {
        healing.after(Randomness.exponential(random, LOOK_MEAN_NANOS), this::look);
    }

    private void look() {
        while (known < groups.all().size()) welcome(groups.all().get(known++));
        groups.all().stream().filter(SimulatedGroup::hasEnded).forEach(SimulatedGroup::stop);
        List<SimulatedGroup> homes = groups.homes();
        if (known < EVER_MAX) {
            if (homes.size() + 1 < world.swarm().groups()) cluster.leader().ifPresent(this::make);
            if (!homes.isEmpty() && random.nextInt(LOOKS_AN_END) == 0)
                end(homes.get(random.nextInt(homes.size())));
        }
        begin();
    }

    private void welcome(SimulatedGroup group) {
        if (random.nextInt(4) == 0) world.saw(Situation.GROUP_WAS_QUIET);
        else group.begin(cluster);
    }

    /**
     * There are only as many names as there may be homes, so they are used again, and some are
     * taken.
     */
    private void make(SimulatedHost leader) {
        Members members = groups.first().memberships().committedMembers();
        int version = leader.replica(GroupId.FIRST).orElseThrow().state().clusterVersion();
        if (members.isChanging() || version < ClusterVersion.WITH_GROUPS) return;
        Members founders = Members.settled(members.target().voters(), members.target().learners());
        String name = "home" + random.nextInt(world.swarm().groups() - 1);
        var keyspace =
                new Command.CreateKeyspace(
                        name, Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
        ask(
                leader,
                GroupId.FIRST,
                new Command.CreateHome(keyspace, new Route.InGroup(engine(), founders)));
    }

    /** Under Paxos, both engines work side by side. */
    private EngineKind engine() {
        boolean isPaxos = world.invariants().kind() == EngineKind.PAXOS && random.nextInt(3) > 0;
        return isPaxos ? EngineKind.PAXOS : EngineKind.RAFT;
    }

    private void end(SimulatedGroup group) {
        for (SimulatedHost host : cluster.hosts())
            ask(host, group.id(), new Command.DeleteKeyspace(group.keyspace()));
    }

    private void ask(SimulatedHost host, GroupId group, Command command) {
        host.ask(group, new Arrival.Write(CommandCodec.encode(command), this));
    }

    /** The next look finds in the true history what has happened. */
    @Override
    public void done(Outcome outcome, Standing standing) {}

    @Override
    public void failed(Failure failure) {}
}
