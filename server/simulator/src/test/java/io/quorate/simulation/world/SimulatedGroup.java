package io.quorate.simulation.world;

import io.quorate.client.core.Guarantee;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Route;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.replica.Scheduler;
import io.quorate.simulation.RunPlan;
import io.quorate.simulation.SwarmConfig;
import io.quorate.simulation.check.ApplyOrderCheck;
import io.quorate.simulation.check.ClientHistoryCheck;
import io.quorate.simulation.check.Invariants;
import io.quorate.simulation.check.ResponseCheck;
import io.quorate.simulation.client.ExactlyOnceClient;
import io.quorate.simulation.client.SessionPool;
import io.quorate.simulation.client.SimulatedClient;
import io.quorate.simulation.model.CommittedHistory;
import io.quorate.simulation.workload.AfterRestoreWorkload;
import io.quorate.simulation.workload.HistoryWorkload;
import io.quorate.simulation.workload.KeyValueWorkload;
import io.quorate.simulation.workload.KeyspaceWorkload;
import io.quorate.simulation.workload.KnownKeyspaces;
import io.quorate.simulation.workload.LeaseRegistry;
import io.quorate.simulation.workload.LeaseWorkload;
import io.quorate.simulation.workload.LockWorkload;
import io.quorate.simulation.workload.Participant;
import io.quorate.simulation.workload.PipelineWorkload;
import io.quorate.simulation.workload.SimulatedCache;
import io.quorate.simulation.workload.WatchWorkload;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/** One group of a run: its true history, its checks, and the clients that use it. */
public final class SimulatedGroup {

    /**
     * What the groups of a run share.
     *
     * @param ids of all nodes that the run may have
     */
    public record Stage(
            RunPlan plan,
            List<NodeId> ids,
            Scheduler scheduler,
            Trace trace,
            CoverageCounts counts) {}

    /** How many clients have leases granted, in a run that has leases. */
    private static final int LEASE_HOLDERS_MAX = 2;

    /** How many clients make keyspaces and write to them, in a run that has any. */
    private static final int TENANTS_MAX = 2;

    private static final int GUESTS_FROM = 100;

    private final RunPlan plan;
    private final World world;
    private final ResponseCheck responseCheck;
    private final WatchWorkload watchers;
    private final ClientHistoryCheck historyCheck;
    private final LeaseRegistry leases;
    private final List<Participant> participants = new ArrayList<>();
    private final List<Runnable> stops = new ArrayList<>();
    private KnownKeyspaces tenancy;
    private int keyspace = Keyspaces.DEFAULT;
    private int guests;

    SimulatedGroup(Stage stage, GroupId id, Route.InGroup route) {
        plan = stage.plan();
        SwarmConfig swarm = plan.swarm();
        Scheduler scheduler = stage.scheduler();
        CoverageCounts counts = stage.counts();
        var randomness = new Randomness(plan.randomness().of("group", id.value()).nextLong());
        historyCheck = new ClientHistoryCheck(scheduler);
        responseCheck = new ResponseCheck(counts, historyCheck, plan.slowestClock());

        leases =
                new LeaseRegistry(
                        scheduler,
                        responseCheck::askedNanos,
                        historyCheck,
                        counts,
                        swarm.fastestClock());
        var ledger = new CommittedHistory(responseCheck, responseCheck.numberedChanges(), leases);
        responseCheck.compareWith(ledger.state());
        var order = new ApplyOrderCheck(ledger, responseCheck::operation);
        var invariants =
                new Invariants(
                        route.engine(), stage.ids(), route.founders(), ledger, order, counts);
        world =
                new World(
                        id,
                        swarm,
                        randomness,
                        scheduler,
                        stage.trace(),
                        counts,
                        invariants,
                        ledger,
                        historyCheck);
        watchers = new WatchWorkload(world, responseCheck);
        tenancy = new KnownKeyspaces(counts);
    }

    /** The group of a home. In a restored cluster it begins with the cluster's first members. */
    SimulatedGroup(Stage stage, KeyspaceLocation home, Members first, SimulatedGroup firstGroup) {
        var route = (Route.InGroup) home.route();
        this(
                stage,
                home.group(),
                route.founders().isEmpty() ? new Route.InGroup(route.engine(), first) : route);
        keyspace = home.keyspace().id();
        world.history().state().found(home, firstGroup.world.history().state());
        world.hit(Situation.GROUP_MADE);
    }

    public GroupId id() {
        return world.group();
    }

    public World world() {
        return world;
    }

    public ResponseCheck responseCheck() {
        return responseCheck;
    }

    public WatchWorkload watchers() {
        return watchers;
    }

    public RequiredQuorums memberships() {
        return world.invariants().memberships();
    }

    /** The keyspace with which the group ends. */
    public int keyspace() {
        return keyspace;
    }

    /** Whether its log has deleted that keyspace. Nodes may drop the group from then on. */
    public boolean hasEnded() {
        return !world.history().state().keyspaces().isLive(keyspace);
    }

    /** A further client, with a number that no other client or caller has. */
    public SimulatedClient guest(SimulatedCluster cluster) {
        return cluster.client(world, GUESTS_FROM + guests++);
    }

    /** Begins with the history of an earlier run, up to the last entry of its backup. */
    void restore(SimulatedGroup old, long savedIndex, long base) {
        world.history().restore(old.world.history(), savedIndex, base);
        responseCheck.continueAfter(old.responseCheck);
        responseCheck.numberedChanges().beginAt(base);
        historyCheck.restored(world.history().state().keys());
    }

    /** The clients of that run come back. */
    void welcomeBack(SimulatedGroup old, long savedIndex, SimulatedCluster cluster) {
        CommittedHistory history = old.world.history();
        tenancy = old.tenancy;
        world.history().state().leases().all().keySet().stream()
                .filter(lease -> lease <= savedIndex)
                .filter(lease -> !history.state().users().leases().contains(lease))
                .forEach(leases::granted);
        SimulatedClient client = guest(cluster);
        participants.add(
                new AfterRestoreWorkload(
                        client, world, responseCheck, watchers, history, participants.size()));
        world.hit(Situation.CLUSTER_RESTORED);
        if (world.history().gap().contains(old.responseCheck.highestAnswered())) {
            world.hit(Situation.RESTORE_LOST_WRITES);
        }
    }

    /** Lets clients come. Without this the group is quiet. */
    public void begin(SimulatedCluster cluster) {
        List<SimulatedClient> clients = new ArrayList<>();
        for (int i = 0; i < world.swarm().clients(); i++) clients.add(cluster.client(world, i));
        addParticipants(clients);
        participants.forEach(Participant::begin);
        watchers.begin(clients);
        var historian = new HistoryWorkload(world, cluster);
        var streamer = new PipelineWorkload(world, cluster);
        historian.begin();
        streamer.begin();
        stops.addAll(List.of(historian::stop, streamer::stop));
    }

    /** Its clients begin nothing more. */
    public void stop() {
        stops.forEach(Runnable::run);
        participants.forEach(Participant::stop);
        watchers.stop();
    }

    public boolean areCallersIdle() {
        return participants.stream().allMatch(Participant::isIdle);
    }

    private void addParticipants(List<SimulatedClient> clients) {
        Set<Guarantee> switchedOff = plan.switchedOff();
        var sessions = new SessionPool(world, historyCheck, switchedOff);
        for (SimulatedClient client : clients) {
            Optional<ExactlyOnceClient> registrant = registrant(client, switchedOff);
            Optional<SimulatedCache> cache =
                    plan.hasCaches()
                                    && world.swarm().diskLosses()
                                            != SwarmConfig.DiskLosses.UNBOUNDED
                            ? Optional.of(new SimulatedCache(client, world, responseCheck))
                            : Optional.empty();
            cache.ifPresent(participants::add);
            for (int i = 0; i < world.swarm().sessions(); i++) {
                int number = participants.size();
                participants.add(
                        new KeyValueWorkload(
                                client,
                                world,
                                responseCheck,
                                sessions,
                                registrant,
                                cache,
                                leases,
                                number));
            }
            registrant.ifPresent(participants::add);
            if (holdsLeases(client)) participants.add(new LeaseWorkload(client, world, leases));
            participants.addAll(lockHolders(client, registrant));
            if (isTenant(client))
                participants.add(new KeyspaceWorkload(client, world, tenancy, leases, watchers));
        }
    }

    /** In one run of three clients want a lock. */
    private List<Participant> lockHolders(
            SimulatedClient client, Optional<ExactlyOnceClient> registrant) {
        if (world.randomness().of("locks").nextInt(3) != 0) return List.of();
        Bytes lock = Bytes.utf8("lock");
        int number = participants.size();
        return List.of(new LockWorkload(client, world, responseCheck, registrant, lock, number));
    }

    private boolean holdsLeases(SimulatedClient client) {
        boolean isWanted = world.swarm().mix().leased() > 0 || hasTenants();
        return isWanted && client.number() < LEASE_HOLDERS_MAX;
    }

    private boolean isTenant(SimulatedClient client) {
        return client.number() < TENANTS_MAX && hasTenants();
    }

    /** In one run of three group 1 has keyspaces. */
    private boolean hasTenants() {
        return world.group().isFirst() && world.randomness().of("tenants").nextInt(3) == 0;
    }

    private Optional<ExactlyOnceClient> registrant(
            SimulatedClient client, Set<Guarantee> switchedOff) {
        SplittableRandom random = world.randomness().of("registers", client.number());
        boolean registers = random.nextDouble() < world.swarm().mix().registering();
        return registers
                ? Optional.of(new ExactlyOnceClient(client, world, switchedOff))
                : Optional.empty();
    }
}
