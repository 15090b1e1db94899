package io.quorate.simulation;

import io.quorate.client.core.Guarantee;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/** The life of one cluster and its clients, by virtual time. */
final class Run {

    /**
     * The longest that faults last. A cluster that faults leave no quorum ends each operation at
     * its deadline only, so two callers may need half an hour for as many as are wanted.
     */
    private static final long CHAOS_NANOS_MAX = 3_600_000_000_000L;

    /** How many nodes may be set up in a run beside the first members. */
    private static final int NEWCOMERS_MAX = 6;

    /** How many clients have leases granted, in a run that has leases. */
    private static final int LEASE_HOLDERS_MAX = 2;

    /** How many clients make keyspaces and write to them, in a run that has any. */
    private static final int TENANTS_MAX = 2;

    private final Plan plan;
    private final World world;
    private final Cluster cluster;
    private final Answers answers;
    private final Healing healing;
    private final Nemesis nemesis;
    private final List<Participant> participants = new ArrayList<>();
    private final Watchers watchers;
    private final Historian historian;
    private final Streamer streamer;
    private final Recording recording;
    private final Leases leases;
    private Tenancy tenancy;
    private Optional<Backup> backup = Optional.empty();

    Run(Plan plan, Trace trace, Counts counts) {
        this.plan = plan;
        Randomness randomness = plan.randomness();
        Swarm swarm = plan.swarm();
        List<NodeId> ids = new ArrayList<>();
        for (int i = 0; i < swarm.size() + NEWCOMERS_MAX; i++) ids.add(Cluster.id(i));
        var scheduler = new Scheduler();
        recording = new Recording(scheduler);
        answers = new Answers(counts, recording, plan.slowestClock());
        boolean jumps = swarm.meanNanos().containsKey(FaultKind.JUMP_CLOCK);
        double fastest = jumps ? Double.POSITIVE_INFINITY : swarm.clocks().fastest();
        leases = new Leases(scheduler, answers::askedNanos, recording, counts, fastest);
        var ledger = new Ledger(answers, answers.numberedChanges(), leases);
        answers.compareWith(ledger.state());
        var order = new AppliedOrder(ledger, answers::operation);
        Members first = Members.withoutAddresses(ids.subList(0, swarm.size()), List.of());
        var invariants = new Invariants(ids, first, ledger, order, counts);
        world = new World(swarm, randomness, scheduler, trace, counts, invariants, ledger);
        cluster = new Cluster(ids, first, world);
        healing = new Healing(world.scheduler());
        watchers = new Watchers(world, answers);
        historian = new Historian(world, cluster);
        streamer = new Streamer(world, cluster);
        nemesis = new Nemesis(world, cluster, healing, answers::begun);
        tenancy = new Tenancy(counts);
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
        Ledger history = old.world.ledger();
        long base = saved.restore(cluster, world);
        world.event("restored", Trace.NOBODY, base, "entry " + saved.index() + " is now " + base);
        world.ledger().restore(history, saved.index(), base);
        answers.continueAfter(old.answers);
        answers.numberedChanges().beginAt(base);
        recording.restored(world.ledger().state().keys());
        tenancy = old.tenancy;
        world.ledger().state().leases().all().keySet().stream()
                .filter(lease -> lease <= saved.index())
                .forEach(leases::granted);
        SimulatedClient client = cluster.clients().getFirst();
        participants.add(
                new Returner(client, world, answers, watchers, history, participants.size()));
        world.saw(Situation.CLUSTER_RESTORED);
        if (world.ledger().gap().contains(old.answers.highestAnswered())) {
            world.saw(Situation.RESTORE_LOST_WRITES);
        }
    }

    private void addParticipants() {
        Set<Guarantee> switchedOff = plan.switchedOff();
        var sessions = new Sessions(world, recording, switchedOff);
        for (SimulatedClient client : cluster.clients()) {
            Optional<Registrant> registrant = registrant(client, switchedOff);
            for (int i = 0; i < world.swarm().sessions(); i++) {
                int number = participants.size();
                participants.add(
                        new Workload(client, world, answers, sessions, registrant, leases, number));
            }
            registrant.ifPresent(participants::add);
            if (holdsLeases(client)) participants.add(new LeaseHolder(client, world, leases));
            participants.addAll(lockHolders(client, registrant));
            if (isTenant(client))
                participants.add(new Tenant(client, world, tenancy, leases, watchers));
        }
    }

    /** In one run of three clients want a lock. */
    private List<Participant> lockHolders(SimulatedClient client, Optional<Registrant> registrant) {
        if (world.randomness().of("locks").nextInt(3) != 0) return List.of();
        Bytes lock = Bytes.utf8("lock");
        int number = participants.size();
        return List.of(new LockHolder(client, world, answers, registrant, lock, number));
    }

    private boolean holdsLeases(SimulatedClient client) {
        boolean isWanted = world.swarm().mix().leased() > 0 || hasTenants();
        return isWanted && client.number() < LEASE_HOLDERS_MAX;
    }

    private boolean isTenant(SimulatedClient client) {
        return client.number() < TENANTS_MAX && hasTenants();
    }

    /** In one run of three there are keyspaces. */
    private boolean hasTenants() {
        return world.randomness().of("tenants").nextInt(3) == 0;
    }

    private Optional<Registrant> registrant(SimulatedClient client, Set<Guarantee> switchedOff) {
        SplittableRandom random = world.randomness().of("registers", client.number());
        boolean registers = random.nextDouble() < world.swarm().mix().registering();
        return registers
                ? Optional.of(new Registrant(client, world, switchedOff))
                : Optional.empty();
    }

    /** Runs to the end, and throws if the cluster breaks a promise. */
    void live() {
        addParticipants();
        world.event("swarm", Trace.NOBODY, world.swarm().size(), world.swarm());
        for (SimulatedHost host : cluster.hosts()) host.start();
        for (Participant participant : participants) participant.begin();
        watchers.begin(cluster.clients());
        historian.begin();
        streamer.begin();
        nemesis.begin();
        new Suspensions(world, cluster, healing, answers, plan.suspensions()).begin();
        plan.backupAtOperation().ifPresent(this::runUntilSaved);
        while (!isChaosOver()) world.scheduler().next();
        historian.stop();
        streamer.stop();
        new Ending(world, cluster, healing, answers, participants, watchers).run();
    }

    /** Adds the length of this run to the counts. */
    void count() {
        world.counts()
                .ran(
                        world.nowNanos(),
                        world.scheduler().happened(),
                        answers.begun(),
                        world.ledger().applied());
    }

    /** Tries to take a backup when an operation begins, and again at each later one. */
    private void runUntilSaved(int operation) {
        SplittableRandom random = world.randomness().of("saved node");
        for (int next = operation; backup.isEmpty() && !isChaosOver(); next++) {
            while (answers.begun() < next && !isChaosOver()) world.scheduler().next();
            backup = Backup.of(cluster.anyHost(random));
        }
    }

    private boolean isChaosOver() {
        long now = world.nowNanos();
        if (now < world.swarm().chaosNanosMin()) return false;
        return answers.begun() >= world.swarm().operationsMin() || now > CHAOS_NANOS_MAX;
    }
}
