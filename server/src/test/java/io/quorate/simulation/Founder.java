package io.quorate.simulation;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Home;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Target;
import io.quorate.core.placement.Zones;

import java.util.List;
import java.util.SplittableRandom;

/** Creates and deletes groups and rings while the faults last, and sends clients to most of them. */
final class Founder {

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
    private int known;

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
        List<Home> ever = groups.directory().ever();
        while (known < ever.size()) welcome(ever.get(known++));
        groups.all().stream().filter(SimulatedGroup::hasEnded).forEach(SimulatedGroup::stop);
        List<Home> homes = groups.directory().now();
        if (known + 1 < EVER_MAX) {
            if (homes.size() + 1 < world.swarm().groups()) cluster.leader().ifPresent(this::make);
            if (!homes.isEmpty() && random.nextInt(LOOKS_AN_END) == 0)
                end(homes.get(random.nextInt(homes.size())));
        }
        begin();
    }

    private void welcome(Home home) {
        if (random.nextInt(4) == 0) world.saw(Situation.GROUP_WAS_QUIET);
        else if (home.ring().isEmpty()) groups.of(home.group()).begin(cluster);
        else groups.ring(home.group()).begin(cluster, healing);
    }

    /**
     * There are only as many names as there may be homes, so they are used again, and some are
     * taken.
     */
    private void make(SimulatedHost leader) {
        Members members = groups.first().memberships().committedMembers();
        int version = leader.replica(GroupId.FIRST).orElseThrow().state().clusterVersion();
        if (members.isChanging() || version < ClusterVersion.WITH_GROUPS) return;
        String name = "home" + random.nextInt(world.swarm().groups() - 1);
        boolean isRing = random.nextInt(5) < 2;
        var keyspace =
                new Command.CreateKeyspace(
                        name,
                        isRing ? Keyspace.Replication.QUORUM : Keyspace.Replication.CONSENSUS,
                        KeyspaceLimits.NONE);
        Route route = isRing ? onRing(members) : inGroup(members.target());
        ask(leader, GroupId.FIRST, new Command.CreateHome(keyspace, route));
    }

    /** Two groups of three have the engine of group 1. */
    private Route inGroup(Target members) {
        boolean isPaxos =
                (world.invariants().kind() == EngineKind.PAXOS) == (random.nextInt(3) > 0);
        return new Route.InGroup(
                isPaxos ? EngineKind.PAXOS : EngineKind.RAFT,
                Members.settled(members.voters(), members.learners()));
    }

    /** Often on all voters, so that a removal shrinks the ring. */
    private Route onRing(Members members) {
        int most = Math.min(RingSettings.COPIES_MAX, members.voters().size());
        int copies = Math.min(most, List.of(1, 2, 3, 3, 3, most, most).get(random.nextInt(7)));
        int majority = RingSettings.majority(copies);
        var conflict =
                random.nextInt(3) == 0
                        ? RingSettings.Conflict.LAST_WRITER_WINS
                        : RingSettings.Conflict.SIBLINGS;
        byte[] secret = new byte[Ring.SECRET_BYTES];
        random.nextBytes(secret);
        var settings = new RingSettings(copies, majority, majority, conflict);
        return new Route.OnRing(
                Ring.found(settings, Bytes.wrap(secret), members.voters(), Zones.NONE));
    }

    /** The keyspace of a group ends in its own log, and that of a ring in the directory. */
    private void end(Home home) {
        GroupId log = home.ring().isEmpty() ? home.group() : GroupId.FIRST;
        for (SimulatedHost host : cluster.hosts())
            ask(host, log, new Command.DeleteKeyspace(home.keyspace().id()));
    }

    /** The next look finds in the true history what has happened. */
    private void ask(SimulatedHost host, GroupId group, Command command) {
        host.propose(group, command, () -> {});
    }
}
