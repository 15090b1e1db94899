package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.simulation.client.ClientLink;
import io.quorate.simulation.client.SimulatedClient;
import io.quorate.simulation.fault.DivergenceOperator;
import io.quorate.simulation.fault.FaultHealer;
import io.quorate.simulation.fault.MembershipOperator;
import io.quorate.simulation.model.UsersModel;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.SimulatedRing;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The final phase of every run, which checks liveness and convergence. Where any number of disks
 * may be lost, all that are left start again, and whatever they still do must be right. Elsewhere,
 * first a random majority is healed and every other fault stays as it is for ever: the majority
 * must make progress. Then all is healed: every node must come to the same state, which is the
 * history's, with every acknowledged write in it. Some runs end with a {@link SoleSurvivorPhase}
 * instead.
 */
final class FinalPhase {

    /** For so long whoever is left may try to go on, where nobody has to. */
    private static final long SAFETY_PHASE_NANOS = 5_000_000_000L;

    /** One run with groups of this many ends with a busy group beside quiet ones. */
    private static final int RUNS_PER_TURNOVER = 4;

    private static final int RUNS_PER_POWER_CUT = 8;
    private static final int RUNS_PER_DIVERGENCE = 8;
    private static final int RUNS_PER_SHRINK = 3;
    private static final int RUNS_PER_SOLE_SURVIVOR = 10;
    private static final long REMOVAL_PAUSE_NANOS = 200_000_000;

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final World world;
    private final ProgressWaiter waiter;
    private final SplittableRandom random;
    private long nextRemovalNanos;

    FinalPhase(SimulatedGroups groups, SimulatedCluster cluster, FaultHealer healer) {
        this.groups = groups;
        this.cluster = cluster;
        this.healer = healer;
        world = groups.first().world();
        waiter = new ProgressWaiter(groups.first(), cluster);
        random = world.randomness().of("ending");
    }

    void run() {
        healer.endFaults();
        each(SimulatedGroup::stop);
        for (SimulatedHost host : cluster.hosts()) {
            host.replica(GroupId.FIRST).ifPresent(SimulatedReplica::forgetChanges);
        }
        switch (world.swarm().diskLosses()) {
            case SURVIVABLE -> {
                groups.rings().forEach(ring -> ring.acceptLosses(cluster));
                if (groups.haveRingFeatures()
                        || groups.placement().isPresent()
                        || random.nextInt(RUNS_PER_SOLE_SURVIVOR) > 0) checkLiveness();
                else new SoleSurvivorPhase(groups, cluster).run();
            }
            case UNBOUNDED -> checkSafety();
        }
        for (SimulatedGroup group : groups.all()) {
            if (group.hasEnded()) world.hit(Situation.GROUP_ENDED);
            group.responseCheck().settled();
            group.watchers().verify();
        }
        for (SimulatedRing ring : groups.rings()) {
            if (ring.hasEnded()) world.hit(Situation.RING_ENDED);
        }
    }

    /** A creation that was in progress may still add a group meanwhile. */
    private void each(Consumer<SimulatedGroup> step) {
        for (int i = 0; i < groups.all().size(); i++) step.accept(groups.all().get(i));
    }

    private GroupConvergence settling(SimulatedGroup group) {
        return new GroupConvergence(group, cluster);
    }

    private RingConvergence convergence(SimulatedRing ring) {
        return new RingConvergence(ring, groups.first(), cluster);
    }

    /** What was corrupt is found, and everybody tries to go on: nobody has to, nobody may lie. */
    private void checkSafety() {
        for (SimulatedHost host : List.copyOf(cluster.hosts())) host.kill("started again");
        heal(List.copyOf(cluster.hosts()));
        world.event("all healed", Trace.NOBODY, 0, "");
        each(group -> settling(group).probe());
        long end = world.nowNanos() + SAFETY_PHASE_NANOS;
        while (world.nowNanos() < end && world.scheduler().next()) {}
        each(group -> waiter.until("callers whose calls end", group::areCallersIdle));
        each(group -> settling(group).requireWhole(_ -> true));
    }

    private void checkLiveness() {
        List<SimulatedHost> core = core();
        heal(core);
        var operator = new DivergenceOperator(groups, cluster);
        operator.start();
        world.event("core healed", Trace.NOBODY, core.size(), names(core));
        // The planner may give a vote of group 1 to a node that is not healed.
        if (groups.placement().isPresent()) settling(groups.first()).requireProgressOf(core);
        else settling(groups.first()).requireProgress("a healed majority");
        for (SimulatedGroup group : groups.locations()) {
            if (isKnownToAll(core, group) && isOnAny(core, group))
                settling(group).requireProgressOf(core);
        }
        for (SimulatedRing ring : groups.liveRings()) convergence(ring).requireProgress(core);
        heal(List.copyOf(cluster.hosts()));
        world.event("all healed", Trace.NOBODY, 0, "");
        each(group -> settling(group).requireProgress("a healed cluster"));
        each(group -> waiter.until("callers whose calls end", group::areCallersIdle));
        var placement = groups.placement().map(_ -> new PlacementConvergence(groups, cluster));
        placement.ifPresent(PlacementConvergence::resume);
        if (world.swarm().hasGroups()) shrink();
        placement.ifPresent(PlacementConvergence::requireRest);
        waiter.until("nodes that follow the directory", this::isDirectoryFollowed);
        each(this::requireMembers);
        each(this::requireRights);
        for (SimulatedRing ring : groups.liveRings()) convergence(ring).requireConverged();
        each(group -> settling(group).requireConverged(id -> members().isRemoved(id)));

        if (world.swarm().hasGroups() && random.nextInt(RUNS_PER_TURNOVER) == 0) {
            // A change of the members may still be in progress, and a node that leaves writes no
            // more.
            Set<NodeId> staying = members().target().voters().keySet();
            cluster.shuffled(random).stream()
                    .filter(host -> staying.contains(host.id()) && !host.isGone())
                    .findFirst()
                    .ifPresent(settling(groups.first())::requireTurnover);
        }
        if (random.nextInt(RUNS_PER_POWER_CUT) == 0) requireCommitsSurvivePowerLoss();
        else if (world.swarm().hasGroups()
                && placement.isEmpty()
                && random.nextInt(RUNS_PER_DIVERGENCE) == 0) {
            SimulatedGroup group = groups.all().get(random.nextInt(groups.all().size()));
            new DivergencePhase(group, cluster, operator).run(random);
        }
    }

    /**
     * The operator removes whoever has lost a disk, as the manual says. Sometimes one more voter
     * goes, so that a ring has fewer voters than copies.
     */
    private void shrink() {
        for (SimulatedHost host : cluster.hosts()) {
            host.replica(GroupId.FIRST).ifPresent(SimulatedReplica::takeChanges);
        }
        remove(id -> cluster.host(id).isGone());
        // The service refuses to remove a member that has replicas of placed groups.
        if (groups.placement().isPresent()) return;
        if (groups.liveRings().isEmpty() || random.nextInt(RUNS_PER_SHRINK) > 0) return;
        each(this::requireMembers);
        List<NodeId> voters = List.copyOf(members().voters());
        // Two voters cannot repair a bad state, so nobody goes while one is there.
        if (voters.stream().map(cluster::host).anyMatch(SimulatedHost::isLost)) return;
        if (voters.size() > 2) remove(voters.get(random.nextInt(voters.size()))::equals);
    }

    /** A node knows by itself what it knew to be committed a while before its power went. */
    private void requireCommitsSurvivePowerLoss() {
        SimulatedHost host = cluster.host(members().target().voters().firstKey());
        if (host.isLost()) return;
        Map<GroupId, Long> known = commitIndexes(host);
        long end = world.nowNanos() + 2 * Engine.COMMIT_RECORD_NANOS_MAX;
        waiter.until("a while", () -> world.nowNanos() >= end);
        host.losePower("power lost at rest");
        host.start();
        if (host.isLost()) return;
        commitIndexes(host)
                .forEach((group, index) ->
                        InvariantViolation.require(
                                index >= known.getOrDefault(group, 0L),
                                "%s falls back to %d in %s, from %s",
                                host.id(),
                                index,
                                group,
                                known));
    }

    private Map<GroupId, Long> commitIndexes(SimulatedHost host) {
        Map<GroupId, Long> indexes = new TreeMap<>();
        each(group ->
                host.replica(group.id())
                        .ifPresent(
                                its -> indexes.put(group.id(), its.engine().view().commitIndex())));
        return indexes;
    }

    /** Asks until it is done. */
    private void remove(Predicate<NodeId> goes) {
        var operator = new MembershipOperator(world, cluster, healer, random);
        waiter.until(
                "a removal",
                () -> {
                    var left = new TreeSet<>(members().ids());
                    left.removeIf(goes.negate());
                    if (!left.isEmpty() && world.nowNanos() >= nextRemovalNanos) {
                        nextRemovalNanos = world.nowNanos() + REMOVAL_PAUSE_NANOS;
                        operator.remove(left);
                    }
                    return left.isEmpty() && !members().isChanging();
                });
    }

    /** As few as can decide, whatever becomes of a change of the membership that is in progress. */
    private List<SimulatedHost> core() {
        List<SimulatedHost> core = new ArrayList<>();
        Set<NodeId> ids = new TreeSet<>();
        for (SimulatedHost host : cluster.shuffled(random)) {
            if (host.isLost() || world.invariants().memberships().isQuorumOfAllLive(ids)) continue;
            core.add(host);
            ids.add(host.id());
        }
        return core;
    }

    /** A node hears of a group from the leader of group 1, which may be outside the majority. */
    private static boolean isKnownToAll(List<SimulatedHost> hosts, SimulatedGroup group) {
        return hosts.stream()
                        .flatMap(host -> host.storage().roster().locations().stream())
                        .filter(home -> home.group().equals(group.id()))
                        .count()
                == hosts.size();
    }

    /** A placed group may live on none of these hosts. */
    private boolean isOnAny(List<SimulatedHost> hosts, SimulatedGroup group) {
        return groups.directory().current().replicasOf(group.id()).stream()
                .allMatch(set ->
                        hosts.stream()
                                .anyMatch(host ->
                                        set.replicas().contains(host.id())
                                                || host.replica(group.id()).isPresent()));
    }

    private static List<String> names(List<SimulatedHost> hosts) {
        return hosts.stream().map(host -> host.id().name()).toList();
    }

    private void heal(List<SimulatedHost> hosts) {
        List<Integer> indexes = new ArrayList<>();
        for (SimulatedHost host : hosts) {
            indexes.add(host.index());
            host.heal();
        }
        cluster.network().healAll(indexes);
        for (SimulatedClient client : cluster.clients()) {
            for (ClientLink link : client.links()) {
                if (hosts.contains(link.host())) link.healAll();
            }
        }
    }

    /** Ended groups have left the directory, and every member holds exactly its others. */
    private boolean isDirectoryFollowed() {
        if (groups.locations().stream().anyMatch(SimulatedGroup::hasEnded)) return false;
        return members().ids().stream()
                .map(cluster::host)
                .filter(host -> !host.isGone())
                .allMatch(host ->
                        host.isUp()
                                && host.process()
                                        .orElseThrow()
                                        .hosting()
                                        .held()
                                        .equals(groupsOf(host)));
    }

    private Set<GroupId> groupsOf(SimulatedHost host) {
        Set<GroupId> named = new TreeSet<>(Set.of(GroupId.FIRST));
        new Roster(groups.directory().current(), host.id())
                .replicas()
                .forEach(replica -> named.add(replica.location().group()));
        return named;
    }

    private Members members() {
        return groups.first().memberships().committedMembers();
    }

    private boolean hasFollowedTheMembers(SimulatedGroup group) {
        Members own = group.memberships().committedMembers();
        Members wanted = members();
        return !own.isChanging()
                && own.ids().equals(wanted.ids())
                && own.voters().equals(wanted.voters());
    }

    /** Also a quiet group gets the last change of rights. */
    private void requireRights(SimulatedGroup group) {
        UsersModel own = group.world().history().state().users();
        UsersModel first = world.history().state().users();
        new ProgressWaiter(group, cluster)
                .until("the rights of group 1", () -> own.now().version() == first.now().version());
    }

    private void requireMembers(SimulatedGroup group) {
        if (group == groups.first()
                || groups.directory().current().replicasOf(group.id()).isPresent()) return;
        new ProgressWaiter(group, cluster)
                .until("the cluster's members", () -> hasFollowedTheMembers(group));
        if (!group.memberships().committedMembers().removed().isEmpty())
            world.hit(Situation.GROUP_FOLLOWED_A_REMOVAL);
    }
}
