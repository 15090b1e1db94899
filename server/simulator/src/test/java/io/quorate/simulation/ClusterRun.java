package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.replica.Scheduler;
import io.quorate.simulation.check.PlacementCheck;
import io.quorate.simulation.fault.BackupOperator;
import io.quorate.simulation.fault.FaultHealer;
import io.quorate.simulation.fault.GroupOperator;
import io.quorate.simulation.fault.LateStepFaults;
import io.quorate.simulation.fault.Nemesis;
import io.quorate.simulation.fault.PlacementOperator;
import io.quorate.simulation.fault.SuspendFaults;
import io.quorate.simulation.fault.SwitchoverOperator;
import io.quorate.simulation.fault.WriteQuorumOperator;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.workload.CrossGroupWorkload;
import io.quorate.simulation.workload.TxnWorkload;
import io.quorate.simulation.workload.UserWorkload;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.SimulatedBackup;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/** One run of a cluster and its clients, in virtual time. */
final class ClusterRun {

    /**
     * The longest that faults last. A cluster that faults leave no quorum ends each operation at
     * its deadline only, so two callers may need half an hour for as many as are wanted.
     */
    private static final long CHAOS_NANOS_MAX = 3_600_000_000_000L;

    /** Long enough for transactions to time out. A cluster without a quorum has none to check. */
    private static final long TXN_CHAOS_NANOS_MAX = 6_000_000_000L;

    /** Long enough for values to expire, and for an alteration to take its steps. */
    private static final long RING_CHAOS_NANOS = 12_000_000_000L;

    /** Long enough for nodes to count as dead, and for several moves of a group. */
    private static final long PLACEMENT_CHAOS_NANOS = 7_000_000_000L;

    /** How many nodes may be set up in a run beside the first members. */
    private static final int NEWCOMERS_MAX = 6;

    private final RunPlan plan;
    private final World world;
    private final SimulatedCluster cluster;
    private final SimulatedGroups groups;
    private final FaultHealer healer;
    private final Optional<TxnWorkload> txns;
    private Optional<SimulatedBackup> backup = Optional.empty();

    ClusterRun(RunPlan plan, Trace trace, CoverageCounts counts) {
        this.plan = plan;
        int size = plan.swarm().size();
        List<NodeId> ids = new ArrayList<>();
        for (int i = 0; i < size + NEWCOMERS_MAX; i++) ids.add(SimulatedCluster.id(i));
        int voters =
                plan.placement()
                        .map(PlacementPlan::voters)
                        .or(() -> plan.standby().map(StandbyPlan::voters))
                        .orElse(size);
        Members first = Members.withoutAddresses(ids.subList(0, voters), ids.subList(voters, size));
        groups =
                new SimulatedGroups(
                        new SimulatedGroup.Stage(plan, ids, new Scheduler(), trace, counts), first);
        world = groups.first().world();
        cluster = new SimulatedCluster(ids, first, groups);
        healer = new FaultHealer(world.scheduler());
        txns =
                plan.hasTxns()
                        ? Optional.of(new TxnWorkload(groups, cluster, healer))
                        : Optional.empty();
    }

    /** The backup that this run took, if it took one. */
    Optional<SimulatedBackup> backup() {
        return backup;
    }

    World world() {
        return world;
    }

    /** Lets the cluster begin with the backup of an earlier run, whose clients come back. */
    void restore(ClusterRun old) {
        SimulatedBackup saved = old.backup.orElseThrow();
        Map<GroupId, LogId> bases = saved.restore(cluster, world);
        long base = bases.get(GroupId.FIRST).index();
        world.event(
                "restored",
                Trace.NOBODY,
                base,
                "the entries " + saved.indexes() + " are now " + bases);
        groups.restore(old.groups, saved, bases, cluster);
        if (txns.isEmpty()) return;
        InvariantViolation.require(
                txns.get().restore() || !saved.hasWholeTxns(),
                "a whole backup restores accounts with a wrong sum");
        world.hit(
                saved.hasWholeTxns()
                        ? Situation.WHOLE_BACKUP_RESTORED
                        : Situation.TORN_BACKUP_RESTORED);
    }

    /** Runs to the end, and throws if the cluster breaks a promise. */
    void live() {
        world.event("swarm", Trace.NOBODY, world.swarm().size(), world.swarm());
        for (SimulatedHost host : cluster.hosts()) host.start();
        boolean hasOwnClients = plan.hasTxns() || plan.hasRingFeatures();
        if (!hasOwnClients || world.randomness().of("usual clients").nextInt(4) == 0)
            groups.first().begin(cluster);
        if (world.swarm().hasGroups()) beginGroups();
        if (plan.hasUsers()) new UserWorkload(groups, cluster, healer).begin();
        txns.ifPresent(this::beginTxns);
        Optional<PromotionPhase> promotion =
                plan.placement()
                        .filter(PlacementPlan::endsWithRecovery)
                        .map(_ -> new PromotionPhase(groups, cluster, healer, txns))
                        .or(() -> plan.standby().flatMap(this::beginSites));
        new Nemesis(world, cluster, healer, this::begun).begin();
        new SuspendFaults(
                        world, cluster, healer, groups.first().responseCheck(), plan.suspensions())
                .begin();
        plan.backupAtOperation().ifPresent(this::runUntilSaved);
        while (!isChaosOver()) world.scheduler().next();
        if (promotion.isPresent()) {
            promotion.get().run();
            return;
        }
        new FinalPhase(groups, cluster, healer).run();
        txns.ifPresent(this::verifyTxns);
        if (plan.placement().isPresent()
                && plan.standby().isEmpty()
                && backup.isEmpty()
                && world.swarm().diskLosses() == SwarmConfig.DiskLosses.SURVIVABLE)
            new RemovedNodePhase(groups, cluster, healer).run();
    }

    private void verifyTxns(TxnWorkload workload) {
        new ProgressWaiter(groups.first(), cluster)
                .until("callers whose transactions end", workload::isIdle);
        workload.verify();
    }

    /** How many operations all clients have begun. */
    private int begun() {
        return groups.begun() + txns.map(TxnWorkload::begun).orElse(0);
    }

    /** The faults wait until the directory has a second group. */
    private void beginGroups() {
        new GroupOperator(groups, cluster, healer).begin();
        new CrossGroupWorkload(groups, cluster, healer).scheduleNext();
        new WriteQuorumOperator(groups, cluster, healer).scheduleNext();
        if (plan.placement().isPresent()) {
            groups.directory().onPlacementChange(new PlacementCheck(groups)::changed);
            new PlacementOperator(groups, cluster, healer).scheduleNext();
        }
        new ProgressWaiter(groups.first(), cluster)
                .until("a second group", () -> !groups.directory().ever().isEmpty());
    }

    /** The faults wait until the directory has both sites. */
    private Optional<PromotionPhase> beginSites(StandbyPlan standby) {
        Optional<PromotionPhase> promotion =
                Optional.of(standby)
                        .filter(StandbyPlan::endsWithPromotion)
                        .map(_ -> new PromotionPhase(groups, cluster, healer, txns));
        new ProgressWaiter(groups.first(), cluster)
                .until("two sites", () -> groups.directory().sites().areSeveral());
        new SwitchoverOperator(groups, cluster, healer).scheduleNext();
        return promotion;
    }

    private void beginTxns(TxnWorkload workload) {
        workload.begin();
        new BackupOperator(groups, cluster, healer).begin();
        new LateStepFaults(groups, cluster, healer).scheduleNext();
    }

    /** Adds the length of this run to the counts. */
    void count() {
        world.counts()
                .ran(
                        world.nowNanos(),
                        world.scheduler().happened(),
                        begun(),
                        groups.all().stream()
                                .mapToLong(group -> group.world().history().applied())
                                .sum());
    }

    /** Tries to take a backup when an operation begins, and again at each later one. */
    private void runUntilSaved(int operation) {
        SplittableRandom random = world.randomness().of("saved node");
        for (int next = operation; backup.isEmpty() && !isChaosOver(); next++) {
            while (begun() < next && !isChaosOver()) world.scheduler().next();
            backup = SimulatedBackup.of(groups, cluster, random);
        }
    }

    private boolean isChaosOver() {
        long now = world.nowNanos();
        if (plan.hasRingFeatures()) return now >= RING_CHAOS_NANOS;
        if (plan.placement().isPresent()) return now >= PLACEMENT_CHAOS_NANOS;
        if (now < world.swarm().chaosNanosMin()) return false;
        return begun() >= world.swarm().operationsMin()
                || now
                        > (plan.hasTxns() || plan.standby().isPresent()
                                ? TXN_CHAOS_NANOS_MAX
                                : CHAOS_NANOS_MAX);
    }
}
