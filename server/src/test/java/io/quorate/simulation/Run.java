package io.quorate.simulation;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/** One run of a cluster and its clients, in virtual time. */
final class Run {

    /**
     * The longest that faults last. A cluster that faults leave no quorum ends each operation at
     * its deadline only, so two callers may need half an hour for as many as are wanted.
     */
    private static final long CHAOS_NANOS_MAX = 3_600_000_000_000L;

    /** How many nodes may be set up in a run beside the first members. */
    private static final int NEWCOMERS_MAX = 6;

    private final Plan plan;
    private final World world;
    private final Cluster cluster;
    private final Groups groups;
    private final Healing healing;
    private Optional<Backup> backup = Optional.empty();

    Run(Plan plan, Trace trace, Counts counts) {
        this.plan = plan;
        int size = plan.swarm().size();
        List<NodeId> ids = new ArrayList<>();
        for (int i = 0; i < size + NEWCOMERS_MAX; i++) ids.add(Cluster.id(i));
        Members first = Members.withoutAddresses(ids.subList(0, size), List.of());
        groups =
                new Groups(
                        new SimulatedGroup.Stage(plan, ids, new Scheduler(), trace, counts), first);
        world = groups.first().world();
        cluster = new Cluster(ids, first, groups);
        healing = new Healing(world.scheduler());
    }

    /** The backup that this run took, if it took one. */
    Optional<Backup> backup() {
        return backup;
    }

    World world() {
        return world;
    }

    /** Lets the cluster begin with the backup of an earlier run, whose clients come back. */
    void restore(Run old) {
        Backup saved = old.backup.orElseThrow();
        Map<GroupId, LogId> bases = saved.restore(cluster, world);
        long base = bases.get(GroupId.FIRST).index();
        world.event(
                "restored",
                Trace.NOBODY,
                base,
                "the entries " + saved.indexes() + " are now " + bases);
        groups.restore(old.groups, saved, bases, cluster);
    }

    /** Runs to the end, and throws if the cluster breaks a promise. */
    void live() {
        world.event("swarm", Trace.NOBODY, world.swarm().size(), world.swarm());
        for (SimulatedHost host : cluster.hosts()) host.start();
        groups.first().begin(cluster);
        if (world.swarm().hasGroups()) beginGroups();
        new Nemesis(world, cluster, healing, groups::begun).begin();
        new Suspensions(world, cluster, healing, groups.first().answers(), plan.suspensions())
                .begin();
        plan.backupAtOperation().ifPresent(this::runUntilSaved);
        while (!isChaosOver()) world.scheduler().next();
        new Ending(groups, cluster, healing).run();
    }

    /** The faults wait until the directory has a second group. */
    private void beginGroups() {
        new Founder(groups, cluster, healing).begin();
        new Traveller(groups, cluster, healing).goOn();
        new WriteQuorums(groups, cluster, healing).goOn();
        new Patience(groups.first(), cluster)
                .until("a second group", () -> !groups.directory().ever().isEmpty());
    }

    /** Adds the length of this run to the counts. */
    void count() {
        world.counts()
                .ran(
                        world.nowNanos(),
                        world.scheduler().happened(),
                        groups.begun(),
                        groups.all().stream()
                                .mapToLong(group -> group.world().ledger().applied())
                                .sum());
    }

    /** Tries to take a backup when an operation begins, and again at each later one. */
    private void runUntilSaved(int operation) {
        SplittableRandom random = world.randomness().of("saved node");
        for (int next = operation; backup.isEmpty() && !isChaosOver(); next++) {
            while (groups.begun() < next && !isChaosOver()) world.scheduler().next();
            backup = Backup.of(groups, cluster, random);
        }
    }

    private boolean isChaosOver() {
        long now = world.nowNanos();
        if (now < world.swarm().chaosNanosMin()) return false;
        return groups.begun() >= world.swarm().operationsMin() || now > CHAOS_NANOS_MAX;
    }
}
