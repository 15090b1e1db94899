package io.quorate.simulation.node;

import io.quorate.core.BudgetShare;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.PeerBudgetShares;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.Roster;
import io.quorate.core.dynamo.api.RingMemory;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.state.row.LatestCache;
import io.quorate.core.state.table.InitialState;
import io.quorate.replica.Idle;
import io.quorate.replica.NodeQuotas;
import io.quorate.replica.api.Failure;
import io.quorate.replica.dynamo.RingReplica;
import io.quorate.replica.dynamo.RingStore;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.node.GroupBudgets;
import io.quorate.replica.node.GroupReconciler;
import io.quorate.replica.node.GroupScheduler;
import io.quorate.replica.node.Mailboxes;
import io.quorate.replica.node.PlacementReconciler;
import io.quorate.replica.node.RemovalGuard;
import io.quorate.replica.standby.PromotionPlan;
import io.quorate.replica.standby.StandbyDriver;
import io.quorate.replica.storage.MemoryStates;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateKind;
import io.quorate.replica.txn.TxnDriver;
import io.quorate.simulation.SwarmConfig;
import io.quorate.simulation.check.PromotionCheck;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.SimulatedRing;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Opens and closes the groups of a process for the production {@link GroupReconciler}, in the steps
 * that {@code boot.Hosting} takes. A fault may come between any two.
 */
public final class SimulatedGroupHost {

    /** What the journal holds of a group, behind a state with these members. */
    private interface Log {
        RecoveredState after(GroupId group, NodeId id, LogId applied, Members members)
                throws IOException, JournalCorruptException;
    }

    private final SimulatedProcess process;
    private final SimulatedGroups groups;
    private final GroupScheduler residents;
    private final SimulatedHost host;
    private final World world;
    private final GroupReconciler steward;
    private final RemovalGuard removal;
    private final StandbyDriver standby;
    private final SortedMap<GroupId, SimulatedReplica> held = new TreeMap<>();
    private final SortedMap<GroupId, SimulatedRingReplica> rings = new TreeMap<>();
    private final GroupBudgets shares;
    private final RingMemory ringMemory = RingValues.memory();
    private final Mailboxes forPeers;
    private Directory wanted;

    SimulatedGroupHost(SimulatedProcess process, SimulatedGroups groups, GroupScheduler residents) {
        this.process = process;
        this.groups = groups;
        this.residents = residents;
        host = process.host();
        world = groups.first().world();
        shares = shares(world.swarm());
        wanted = roster();
        var placement = new SimulatedPlacementHost(process, groups);
        steward =
                new GroupReconciler(
                        host.id(),
                        wanted,
                        residents,
                        this::follow,
                        () -> placement.zones(residents.connected()),
                        placement);
        removal =
                new RemovalGuard(
                        host.id(),
                        host.storage().removedInEpoch(),
                        wanted.hasPlacedGroups(),
                        placement.reportNanos(),
                        residents,
                        steward,
                        host.storage()::storeRemoval);
        residents.admitBy(removal::whyNot);
        standby = new SimulatedStandbyHost(process, groups, residents, steward).newDriver();
        residents.follow(standby::site, standby::wakeNanos);
        forPeers = standby.intercept(steward.intercept(process, process));
    }

    /** The node has about as much as one group may use, so that its groups compete. */
    private static GroupBudgets shares(SwarmConfig swarm) {
        var bounds = swarm.raft().bounds();
        var log =
                new LogMemory(
                        BudgetShare.of(bounds.unappliedBytesMax() + bounds.applyingBytesMax()),
                        BudgetShare.of(bounds.cacheBytesMax()),
                        PeerBudgetShares.of(bounds.inflightBytesMax()));
        return new GroupBudgets(
                new LatestCache(swarm.cacheBytes()),
                log,
                Idle.watchShares(swarm.watches()),
                NodeQuotas.of(swarm.limits(), Integer.MAX_VALUE));
    }

    private Directory roster() {
        return host.storage().roster();
    }

    private Roster own() {
        return new Roster(roster(), host.id());
    }

    /** As on a real node, only a settled replica serves a placed group. */
    Optional<Failure> whyNotServe(GroupId group) {
        return find(group)
                .filter(its ->
                        steward.directory().replicasOf(group).isPresent()
                                && !steward.directory()
                                        .replicasOf(group)
                                        .orElseThrow()
                                        .isServedBy(its.id(), its.engine().view().members()))
                .map(_ -> new Failure.NotLeader(Optional.empty()));
    }

    /** The newest directory that the node has seen. */
    public Directory directory() {
        return steward.directory();
    }

    public PlacementReconciler placement() {
        return steward.placement();
    }

    Optional<SimulatedReplica> find(GroupId group) {
        return Optional.ofNullable(held.get(group));
    }

    public Optional<RingReplica> findRing(GroupId ring) {
        return Optional.ofNullable(rings.get(ring)).map(SimulatedRingReplica::replica);
    }

    boolean holds(GroupId group) {
        return held.containsKey(group) || rings.containsKey(group);
    }

    /** Its groups and rings. */
    public Set<GroupId> held() {
        Set<GroupId> all = new TreeSet<>(held.keySet());
        all.addAll(rings.keySet());
        return all;
    }

    RemovalGuard removal() {
        return removal;
    }

    public TxnDriver txns() {
        return steward.txns();
    }

    public StandbyDriver standby() {
        return standby;
    }

    /** Where the messages of peers go. */
    Mailboxes forPeers() {
        return forPeers;
    }

    /** Everything up to a ticket is durable, and nobody was told yet. */
    void durable(GroupId log, long ticket) {
        for (SimulatedReplica replica : held.values()) {
            if (replica.log().equals(log)) replica.durable(ticket);
        }
        if (rings.containsKey(log)) rings.get(log).durable(ticket);
    }

    /** Opens group 1, and the groups and rings of the stored roster. */
    void begin(Journal journal) throws IOException, JournalCorruptException {
        host.storage().deleteRetired(host.id());
        journal.registerGroups(own());
        Set<GroupId> withHoles = new TreeSet<>();
        Optional<PromotionPlan> plan = host.storage().promotion().pending(host.id());
        Log log =
                (group, id, applied, members) -> {
                    if (groups.all().stream().anyMatch(its -> its.id().equals(group)))
                        host.storage()
                                .promotion()
                                .carryOut(
                                        id,
                                        group,
                                        groups.of(group).world().invariants().kind(),
                                        journal,
                                        applied);
                    if (members.isOnlyVoter(id)) journal.requireNoHole(group.logOf(id));
                    RecoveredState found =
                            journal.recovered(group.logOf(id), applied).withMembers(members);
                    if (found.hole().isPresent()) withHoles.add(group);
                    return found;
                };
        hold(world, host.id(), shelf(GroupId.FIRST, StateKind.KEY_VALUE), host.firstMembers(), log);
        for (Roster.Assignment replica : own().replicas()) open(replica, log);
        if (plan.isPresent()) host.store(host.storage().promotion().cut());
        host.corruption().recovered(withHoles);
        if (withHoles.size() > 1) world.hit(Situation.HOLE_UNDER_SEVERAL_GROUPS);
        if (held.get(GroupId.FIRST).state().directory().version() < roster().version()) {
            world.hit(Situation.GROUP_OPENED_AHEAD_OF_GROUP_1);
        }
    }

    /** A pass has ended. */
    void look(long nowNanos) {
        groups.rings().forEach(SimulatedRing::follow);
        steward.reconcile(nowNanos);
        removal.run(nowNanos);
        standby.run(nowNanos);
    }

    private void follow(Directory directory, long epoch) {
        if (host.isWitness()) groups.directory().requireMatchesModel(host.id(), directory);
        InvariantViolation.require(
                directory.version() > wanted.version(), "%s goes back to %s", host.id(), directory);
        wanted = directory;
        process.onDisk(process.forceNanos(), this::store);
    }

    private void store() {
        if (host.isWitness()) own().replicas().forEach(this::requireMayLoseIfRetired);
        host.storage().store(wanted);
        process.onDisk(process.forceNanos(), this::catchUp);
    }

    /**
     * A node may lose a replica's files only if its group has ended, or does without it for good.
     */
    private void requireMayLoseIfRetired(Roster.Assignment replica) {
        GroupId group = replica.location().group();
        if (wanted.hasEnded(group) || !new Roster(wanted, host.id()).isRetired(replica.log()))
            return;
        Members members = groups.of(group).memberships().committedMembers();
        NodeId id = replica.id();
        InvariantViolation.require(
                members.isRemoved(id) || (id.replicaNumber() == 0 && members.find(id).isEmpty()),
                "%s is retired, and %s has %s",
                id,
                group,
                members);
    }

    private void catchUp() throws IOException, JournalCorruptException {
        for (GroupId group : held()) {
            if (own().isRetired(logOf(group))) moveOut(group);
        }
        host.storage().deleteRetired(host.id());
        for (Roster.Assignment replica : own().replicas()) {
            if (!holds(replica.location().group())) open(replica, this::nothing);
        }
        process.passSoon();
    }

    private GroupId logOf(GroupId group) {
        return find(group).map(SimulatedReplica::log).orElse(group);
    }

    private RecoveredState nothing(GroupId group, NodeId id, LogId applied, Members members) {
        InvariantViolation.require(
                !host.isWitness() || host.storage().isFirstOpening(group.logOf(id)),
                "%s is opened twice with an empty log in %s",
                id,
                group);
        if (members.isEmpty() && host.firstMembers().isEmpty())
            world.hit(Situation.GROUP_OPENED_BY_A_NEWCOMER);
        return RecoveredState.NOTHING.withMembers(members);
    }

    private void moveOut(GroupId group) {
        boolean isRing = rings.containsKey(group);
        InvariantViolation.require(
                !host.isWitness()
                        || !roster().hasEnded(group)
                        || (isRing ? groups.ring(group).hasEnded() : groups.of(group).hasEnded()),
                "%s drops %s, whose keyspace is live",
                host.id(),
                group);
        steward.unregister(group);
        standby.unregister(group);
        residents.unregister(group);
        steward.rings().unregister(group);
        process.journal().forget(logOf(group));
        if (!isRing) groups.of(group).world().invariants().ended(host.index());
        if (isRing) rings.remove(group).closed();
        else held.remove(group).shares().release();
        host.corruption().repaired(group);
        world.hit(Situation.GROUP_MOVED_OUT);
    }

    private void open(Roster.Assignment replica, Log log)
            throws IOException, JournalCorruptException {
        KeyspaceLocation home = replica.location();
        host.storage().opened(home.group(), replica.log());
        // A sole survivor may commit a creation that the true history does not have.
        if (groups.directory().ever().stream()
                .noneMatch(made -> made.keyspace().equals(home.keyspace()))) return;
        // The oracle of a ring knows only the true history.
        if (host.promoted().isPresent() && home.ring().isPresent()) return;
        switch (home.route()) {
            case Route.InGroup route -> {
                StateDirectories shelf = shelf(home.group(), StateKind.KEY_VALUE);
                if (!InitialState.writeIfAbsent(
                        shelf.live(),
                        home,
                        roster().firstEpoch(
                                        route,
                                        host.promoted()
                                                .map(PromotionCheck::epoch)
                                                .filter(_ ->
                                                        roster().sites().firstEpoch().isPresent())
                                                .orElse(0L))))
                    throw new IOException("the store takes no writes");
                Members first = route.firstMembers(replica.id(), host.firstMembers());
                hold(groups.of(home.group()).world(), replica.id(), shelf, first, log);
            }
            case Route.OnRing(Ring ring) -> holdRing(home.group(), ring, log);
        }
    }

    private StateDirectories shelf(GroupId group, StateKind kind) throws IOException {
        MemoryStates files = host.storage().states(group).files();
        return StateDirectories.open(files, files, kind);
    }

    private void hold(World its, NodeId id, StateDirectories shelf, Members first, Log log)
            throws IOException, JournalCorruptException {
        var replica =
                new SimulatedReplica(
                        process,
                        its,
                        id,
                        shelf,
                        state ->
                                log.after(
                                        its.group(),
                                        id,
                                        state.applied(),
                                        state.members().orElse(first)),
                        shares.another());
        held.put(its.group(), replica);
        residents.register(its.group(), replica.log(), replica);
        steward.register(its.group(), replica.engine(), replica.state());
        standby.register(its.group(), id, replica.engine().view(), replica.state(), replica);
    }

    private void holdRing(GroupId id, Ring ring, Log log)
            throws IOException, JournalCorruptException {
        StateDirectories shelf = shelf(id, StateKind.RING);
        RecoveredState found =
                log.after(id, host.id(), RingStore.applied(shelf.live()), Members.NONE);
        var replica =
                new SimulatedRingReplica(
                        process,
                        groups.ring(id),
                        ring,
                        shelf,
                        found,
                        ringMemory.another(),
                        shares.cache(),
                        steward.rings());
        rings.put(id, replica);
        residents.register(id, replica);
        steward.rings().register(id, replica, replica.replica());
    }
}
