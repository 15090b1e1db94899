package io.quorate.simulation;

import io.quorate.client.core.Guarantee;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Home;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/** One group of a run: its true history, its checks, and the clients that use it. */
final class SimulatedGroup {

    /**
     * What the groups of a run share.
     *
     * @param ids of all nodes that the run may have
     */
    record Stage(Plan plan, List<NodeId> ids, Scheduler scheduler, Trace trace, Counts counts) {}

    /** How many clients have leases granted, in a run that has leases. */
    private static final int LEASE_HOLDERS_MAX = 2;

    /** How many clients make keyspaces and write to them, in a run that has any. */
    private static final int TENANTS_MAX = 2;

    private static final int GUESTS_FROM = 100;

    private final Plan plan;
    private final World world;
    private final Answers answers;
    private final Watchers watchers;
    private final Recording recording;
    private final Leases leases;
    private final List<Participant> participants = new ArrayList<>();
    private final List<Runnable> stops = new ArrayList<>();
    private Tenancy tenancy;
    private int keyspace = Keyspaces.DEFAULT;
    private int guests;

    SimulatedGroup(Stage stage, GroupId id, Route.InGroup route) {
        plan = stage.plan();
        Swarm swarm = plan.swarm();
        Scheduler scheduler = stage.scheduler();
        Counts counts = stage.counts();
        var randomness = new Randomness(plan.randomness().of("group", id.value()).nextLong());
        recording = new Recording(scheduler);
        answers = new Answers(counts, recording, plan.slowestClock());

        leases =
                new Leases(scheduler, answers::askedNanos, recording, counts, swarm.fastestClock());
        var ledger = new Ledger(answers, answers.numberedChanges(), leases);
        answers.compareWith(ledger.state());
        var order = new AppliedOrder(ledger, answers::operation);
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
                        recording);
        watchers = new Watchers(world, answers);
        tenancy = new Tenancy(counts);
    }

    /** The group of a home. In a restored cluster it begins with the cluster's first members. */
    SimulatedGroup(Stage stage, Home home, Members first) {
        var route = (Route.InGroup) home.route();
        this(
                stage,
                home.group(),
                route.founders().isEmpty() ? new Route.InGroup(route.engine(), first) : route);
        keyspace = home.keyspace().id();
        world.ledger().state().found(home);
        world.saw(Situation.GROUP_MADE);
    }

    GroupId id() {
        return world.group();
    }

    World world() {
        return world;
    }

    Answers answers() {
        return answers;
    }

    Watchers watchers() {
        return watchers;
    }

    Electorate memberships() {
        return world.invariants().memberships();
    }

    /** The keyspace with which the group ends. */
    int keyspace() {
        return keyspace;
    }

    /** Whether its log has deleted that keyspace. Nodes may drop the group from then on. */
    boolean hasEnded() {
        return !world.ledger().state().keyspaces().isLive(keyspace);
    }

    /** A further client, with a number that no other client or caller has. */
    SimulatedClient guest(Cluster cluster) {
        return cluster.client(world, GUESTS_FROM + guests++);
    }

    /** Begins with the history of an earlier run, up to the last entry of its backup. */
    void restore(SimulatedGroup old, long savedIndex, long base) {
        world.ledger().restore(old.world.ledger(), savedIndex, base);
        answers.continueAfter(old.answers);
        answers.numberedChanges().beginAt(base);
        recording.restored(world.ledger().state().keys());
    }

    /** The clients of that run come back. */
    void welcomeBack(SimulatedGroup old, long savedIndex, Cluster cluster) {
        Ledger history = old.world.ledger();
        tenancy = old.tenancy;
        world.ledger().state().leases().all().keySet().stream()
                .filter(lease -> lease <= savedIndex)
                .forEach(leases::granted);
        SimulatedClient client = guest(cluster);
        participants.add(
                new Returner(client, world, answers, watchers, history, participants.size()));
        world.saw(Situation.CLUSTER_RESTORED);
        if (world.ledger().gap().contains(old.answers.highestAnswered())) {
            world.saw(Situation.RESTORE_LOST_WRITES);
        }
    }

    /** Lets clients come. Without this the group is quiet. */
    void begin(Cluster cluster) {
        List<SimulatedClient> clients = new ArrayList<>();
        for (int i = 0; i < world.swarm().clients(); i++) clients.add(cluster.client(world, i));
        addParticipants(clients);
        participants.forEach(Participant::begin);
        watchers.begin(clients);
        var historian = new Historian(world, cluster);
        var streamer = new Streamer(world, cluster);
        historian.begin();
        streamer.begin();
        stops.addAll(List.of(historian::stop, streamer::stop));
    }

    /** Its clients begin nothing more. */
    void stop() {
        stops.forEach(Runnable::run);
        participants.forEach(Participant::stop);
        watchers.stop();
    }

    boolean areCallersIdle() {
        return participants.stream().allMatch(Participant::isIdle);
    }

    private void addParticipants(List<SimulatedClient> clients) {
        Set<Guarantee> switchedOff = plan.switchedOff();
        var sessions = new Sessions(world, recording, switchedOff);
        for (SimulatedClient client : clients) {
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

    /** In one run of three group 1 has keyspaces. */
    private boolean hasTenants() {
        return world.group().isFirst() && world.randomness().of("tenants").nextInt(3) == 0;
    }

    private Optional<Registrant> registrant(SimulatedClient client, Set<Guarantee> switchedOff) {
        SplittableRandom random = world.randomness().of("registers", client.number());
        boolean registers = random.nextDouble() < world.swarm().mix().registering();
        return registers
                ? Optional.of(new Registrant(client, world, switchedOff))
                : Optional.empty();
    }
}
