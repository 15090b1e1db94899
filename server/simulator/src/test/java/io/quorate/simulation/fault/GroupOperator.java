package io.quorate.simulation.fault;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Route;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.core.planner.ClusterState;
import io.quorate.core.planner.InitialReplicas;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.List;
import java.util.SplittableRandom;

/**
 * Creates and deletes groups and rings while the faults last, and sends clients to most of them.
 */
public final class GroupOperator {

    private static final long TICK_MEAN_NANOS = 150_000_000;

    /** The most groups of a run, with those that have ended. */
    private static final int EVER_MAX = 8;

    /** At one look of this many, a group is to end. */
    private static final int TICKS_PER_DELETE = 25;

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final World world;
    private final SplittableRandom random;
    private int known;

    public GroupOperator(SimulatedGroups groups, SimulatedCluster cluster, FaultHealer healer) {
        this.groups = groups;
        this.cluster = cluster;
        this.healer = healer;
        world = groups.first().world();
        random = world.randomness().of("founder");
    }

    public void begin() {
        healer.after(Randomness.exponential(random, TICK_MEAN_NANOS), this::tick);
    }

    private void tick() {
        List<KeyspaceLocation> ever = groups.directory().ever();
        while (known < ever.size()) addClients(ever.get(known++));
        groups.all().stream().filter(SimulatedGroup::hasEnded).forEach(SimulatedGroup::stop);
        List<KeyspaceLocation> locations = groups.directory().now();
        if (known + 1 < EVER_MAX) {
            if (locations.size() + 1 < world.swarm().groups())
                cluster.leader().ifPresent(this::create);
            if (!locations.isEmpty()
                    && !groups.haveRingFeatures()
                    && random.nextInt(TICKS_PER_DELETE * (groups.placement().isPresent() ? 2 : 1))
                            == 0) delete(locations.get(random.nextInt(locations.size())));
        }
        begin();
    }

    private void addClients(KeyspaceLocation home) {
        boolean isQuiet = random.nextInt(4) < (groups.haveTxns() ? 3 : 1);
        if (isQuiet && !groups.haveRingFeatures()) world.hit(Situation.GROUP_WAS_QUIET);
        else if (home.ring().isEmpty()) groups.of(home.group()).begin(cluster);
        else groups.ring(home.group()).begin(cluster, healer);
    }

    /**
     * There are only as many names as there may be homes, so they are used again, and some are
     * taken.
     */
    private void create(SimulatedHost leader) {
        Members members = groups.first().memberships().committedMembers();
        int version = leader.replica(GroupId.FIRST).orElseThrow().state().clusterVersion();
        if (members.isChanging() || version < ClusterVersion.WITH_GROUPS) return;
        String name = "home" + random.nextInt(world.swarm().groups() - 1);
        boolean isRing = groups.haveRingFeatures() || (random.nextInt(5) < 2 && !groups.haveTxns());
        var keyspace =
                new Command.CreateKeyspace(
                        name,
                        isRing ? Keyspace.Replication.QUORUM : Keyspace.Replication.CONSENSUS,
                        KeyspaceLimits.NONE);
        Route route = isRing ? onRing(members) : inGroup(members);
        if (route instanceof Route.InGroup group
                && groups.placement().isPresent()
                && random.nextInt(5) > 0) {
            int copies = groups.placement().get().anyCopies(random);
            ClusterState state =
                    leader.process().orElseThrow().hosting().placement().clusterState();
            InitialReplicas nodes = InitialReplicas.choose(state, copies, List.of());
            if (nodes.whyTooFew().isPresent() || version < ClusterVersion.WITH_PLACEMENT) return;
            route =
                    Route.InGroup.placedOn(
                            group.engine(), copies, nodes.voters(), nodes.learners());
        }
        ask(leader, GroupId.FIRST, new Command.CreateRoutedKeyspace(keyspace, route));
    }

    /** Two groups of three have the engine of group 1. */
    private Route inGroup(Members members) {
        boolean isPaxos =
                (world.invariants().kind() == EngineKind.PAXOS) == (random.nextInt(3) > 0);
        return new Route.InGroup(isPaxos ? EngineKind.PAXOS : EngineKind.RAFT, members.founders());
    }

    /** Often on all voters, so that a removal shrinks the ring. */
    private Route onRing(Members members) {
        int most = Math.min(RingSettings.COPIES_MAX, members.voters().size());
        int copies = Math.min(most, List.of(1, 2, 3, 3, 3, most, most).get(random.nextInt(7)));
        int majority = RingSettings.majority(copies);
        RingSettings.Conflict conflict = anyConflictRule();
        byte[] secret = new byte[Ring.SECRET_BYTES];
        random.nextBytes(secret);
        var settings = new RingSettings(copies, majority, majority, conflict);
        return new Route.OnRing(
                Ring.create(settings, Bytes.wrap(secret), members.voters(), Zones.NONE));
    }

    private RingSettings.Conflict anyConflictRule() {
        RingSettings.Conflict[] all = RingSettings.Conflict.values();
        if (groups.haveRingFeatures()) return all[random.nextInt(all.length)];
        return random.nextInt(3) == 0
                ? RingSettings.Conflict.LAST_WRITER_WINS
                : RingSettings.Conflict.SIBLINGS;
    }

    /** The keyspace of a group ends in its own log, and that of a ring in the directory. */
    private void delete(KeyspaceLocation home) {
        GroupId log = home.ring().isEmpty() ? home.group() : GroupId.FIRST;
        for (SimulatedHost host : cluster.hosts())
            ask(host, log, new Command.DeleteKeyspace(home.keyspace().id()));
    }

    /** The next look finds in the true history what has happened. */
    private void ask(SimulatedHost host, GroupId group, Command command) {
        host.propose(group, command, () -> {});
    }
}
