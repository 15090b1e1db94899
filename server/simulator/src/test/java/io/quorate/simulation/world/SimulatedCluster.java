package io.quorate.simulation.world;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.TargetMembership;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.simulation.client.SimulatedClient;
import io.quorate.simulation.fault.FaultBudget;
import io.quorate.simulation.fault.PendingMembershipChanges;
import io.quorate.simulation.node.SimulatedHost;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** The hosts, the network between them, and the clients. */
public final class SimulatedCluster {

    private final World world;
    private final Members firstMembers;
    private final FaultBudget faultBudget;
    private final List<SimulatedHost> pool = new ArrayList<>();
    private final List<SimulatedHost> hosts = new ArrayList<>();
    private final SimulatedNetwork network;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final PendingMembershipChanges changes = new PendingMembershipChanges();

    /**
     * @param ids of all nodes that the run may have; the first of them are the first members
     */
    public SimulatedCluster(List<NodeId> ids, Members members, SimulatedGroups groups) {
        firstMembers = members;
        world = groups.first().world();
        faultBudget = new FaultBudget(groups, pool);
        int size = world.swarm().size();
        for (NodeId id : ids) {
            Members first = pool.size() < size ? members : Members.NONE;
            pool.add(new SimulatedHost(id, ids, first, groups));
        }
        network =
                new SimulatedNetwork(
                        world.swarm(),
                        world.randomness(),
                        world.scheduler(),
                        world.trace(),
                        world.counts(),
                        pool);
        for (SimulatedHost host : pool) host.connect(network);
        hosts.addAll(pool.subList(0, size));
    }

    /** The name of a host, by its index. */
    public static NodeId id(int host) {
        return new NodeId("n" + (host + 1));
    }

    /** A client of one group that is told of all nodes that are in use. */
    SimulatedClient client(World its, int number) {
        var client = new SimulatedClient(number, hosts, pool, its);
        clients.add(client);
        return client;
    }

    public FaultBudget faultBudget() {
        return faultBudget;
    }

    /** All that the run may have, also those that are not set up yet. */
    public List<SimulatedHost> all() {
        return pool;
    }

    /** All that are in use, or were and may come back. */
    public List<SimulatedHost> hosts() {
        return hosts;
    }

    public SimulatedNetwork network() {
        return network;
    }

    public List<SimulatedClient> clients() {
        return clients;
    }

    public SimulatedHost host(NodeId id) {
        for (SimulatedHost host : pool) {
            if (host.id().equals(id.node())) return host;
        }
        throw new AssertionError("there is no " + id);
    }

    /** Sets up a new node that waits to be added, if there is one left. */
    public Optional<SimulatedHost> setUp() {
        for (SimulatedHost host : pool) {
            if (host.wasSetUp()) continue;
            hosts.add(host);
            for (SimulatedClient client : clients) client.addHost(host);
            host.start();
            return Optional.of(host);
        }
        return Optional.empty();
    }

    /** A removed node is taken out of use. */
    public void retire(SimulatedHost host) {
        host.retire();
        hosts.remove(host);
    }

    /** The nodes that have lost no durable state. */
    Set<NodeId> intact() {
        Set<NodeId> intact = new TreeSet<>();
        for (SimulatedHost host : pool) {
            if (!host.isLost()) intact.add(host.id());
        }
        return intact;
    }

    /** Whether those that have lost nothing can decide. */
    public boolean canDecide() {
        return world.invariants().memberships().isQuorumOfAllLive(intact());
    }

    /** Whether a node may lose what it promised: the others must be able to go on without it. */
    public boolean mayLose(SimulatedHost host) {
        if (host.isLost()) return false;
        if (world.swarm().hasGroups() && !faultBudget.canDoWithout(Set.of(host.id()))) return false;
        Set<NodeId> left = intact();
        left.remove(host.id());
        return world.invariants().memberships().isQuorumOfAllLive(left)
                && changes.canAllBeDecidedBy(left);
    }

    /**
     * Whether a node may come back without its disk, and be told so: all first members have taken
     * each other, and one of them never comes back so. If all did, they were a new cluster. So is
     * an only first voter.
     */
    public boolean mayComeBackEmpty(SimulatedHost lost) {
        List<SimulatedHost> first = pool.subList(0, world.swarm().size());
        long second = first.stream().filter(host -> host.ties().isSecond()).count();
        return first.contains(lost)
                && !firstMembers.isOnlyVoter(lost.id())
                && second < first.size() - 1
                && first.stream()
                        .allMatch(host ->
                                host.ties().isSecond()
                                        || host.ties().footing()
                                                instanceof DataDirStatus.Confirmed);
    }

    /** What an operator asked for and nobody has answered. */
    public PendingMembershipChanges changes() {
        return changes;
    }

    /** Whether those that have lost nothing could decide once a change is through. */
    public boolean survives(TargetMembership now, TargetMembership target) {
        if (world.swarm().hasGroups() && !faultBudget.allows(now, target)) return false;
        return switch (world.swarm().diskLosses()) {
            case SURVIVABLE -> PendingMembershipChanges.canDecide(target, intact());
            case UNBOUNDED -> true;
        };
    }

    /** Some host, half of the time the leader's. */
    public SimulatedHost anyHost(SplittableRandom random) {
        if (random.nextBoolean()) {
            Optional<SimulatedHost> leader = leader();
            if (leader.isPresent()) return leader.get();
        }
        return hosts.get(random.nextInt(hosts.size()));
    }

    /** One that leads, if any does. */
    public Optional<SimulatedHost> leader() {
        return hosts.stream().filter(SimulatedHost::isLeader).findFirst();
    }

    /** The hosts in random order. */
    public List<SimulatedHost> shuffled(SplittableRandom random) {
        List<SimulatedHost> left = new ArrayList<>(hosts);
        List<SimulatedHost> shuffled = new ArrayList<>();
        while (!left.isEmpty()) shuffled.add(left.remove(random.nextInt(left.size())));
        return shuffled;
    }
}
