package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.PeerShares;
import io.quorate.core.Share;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.Home;
import io.quorate.core.dynamo.RingMemory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Recovered;
import io.quorate.core.state.Founding;
import io.quorate.core.state.LatestCache;
import io.quorate.replica.Rates;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalDamaged;
import io.quorate.replica.node.Mailboxes;
import io.quorate.replica.node.Residents;
import io.quorate.replica.node.Shares;
import io.quorate.replica.node.Steward;
import io.quorate.replica.quorum.QuorumResident;
import io.quorate.replica.quorum.RingStore;
import io.quorate.replica.snapshot.MemoryStates;
import io.quorate.replica.snapshot.StateKind;
import io.quorate.replica.snapshot.StateShelf;
import io.quorate.replica.watch.WatchShares;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Opens and closes the groups of a process for the production {@link Steward}, in the steps that
 * {@code boot.Hosting} takes. A fault may come between any two.
 */
final class SimulatedHosting implements Steward.Host {

    /** What the journal holds of a group, behind a state with these members. */
    private interface Log {
        Recovered after(GroupId group, LogId applied, Members members)
                throws IOException, JournalDamaged;
    }

    private final SimulatedProcess process;
    private final Groups groups;
    private final Residents residents;
    private final SimulatedHost host;
    private final World world;
    private final Steward steward;
    private final SortedMap<GroupId, SimulatedReplica> held = new TreeMap<>();
    private final SortedMap<GroupId, SimulatedRingReplica> rings = new TreeMap<>();
    private final Shares shares;
    private final RingMemory ringMemory = RingMemory.defaults();
    private final Mailboxes forPeers;
    private Directory wanted;

    SimulatedHosting(SimulatedProcess process, Groups groups, Residents residents) {
        this.process = process;
        this.groups = groups;
        this.residents = residents;
        host = process.host();
        world = groups.first().world();
        shares = shares(world.swarm());
        wanted = roster();
        steward = new Steward(host.id(), wanted, residents, this);
        forPeers = steward.rings().before(process, process);
    }

    /** The node has about as much as one group may use, so that its groups compete. */
    private static Shares shares(Swarm swarm) {
        var bounds = swarm.raft().bounds();
        var log =
                new LogMemory(
                        Share.of(bounds.unappliedBytesMax() + bounds.applyingBytesMax()),
                        Share.of(bounds.cacheBytesMax()),
                        PeerShares.of(bounds.inflightBytesMax()));
        return new Shares(
                new LatestCache(swarm.cacheBytes()),
                log,
                WatchShares.of(swarm.watches()),
                Rates.of(swarm.limits()));
    }

    private Directory roster() {
        return host.storage().roster();
    }

    Optional<SimulatedReplica> find(GroupId group) {
        return Optional.ofNullable(held.get(group));
    }

    Optional<QuorumResident> findRing(GroupId ring) {
        return Optional.ofNullable(rings.get(ring)).map(SimulatedRingReplica::resident);
    }

    boolean holds(GroupId group) {
        return held.containsKey(group) || rings.containsKey(group);
    }

    /** Its groups and rings. */
    Set<GroupId> held() {
        Set<GroupId> all = new TreeSet<>(held.keySet());
        all.addAll(rings.keySet());
        return all;
    }

    /** Where the messages of peers go. */
    Mailboxes forPeers() {
        return forPeers;
    }

    /** Everything up to a ticket is durable, and nobody was told yet. */
    void durable(GroupId group, long ticket) {
        if (held.containsKey(group)) held.get(group).durable(ticket);
        if (rings.containsKey(group)) rings.get(group).durable(ticket);
    }

    /** Opens group 1, and the groups and rings of the stored roster. */
    void begin(Journal journal) throws IOException, JournalDamaged {
        host.storage().deleteEnded();
        journal.enroll(roster());
        Set<GroupId> withHoles = new TreeSet<>();
        Log log =
                (group, applied, members) -> {
                    if (members.isOnlyVoter(host.id())) journal.refuseHole();
                    Recovered found = journal.recovered(group, applied).withMembers(members);
                    if (found.hole().isPresent()) withHoles.add(group);
                    return found;
                };
        hold(world, shelf(GroupId.FIRST, StateKind.KEY_VALUE), host.firstMembers(), log);
        for (Home home : roster().homes()) open(home, log);
        host.damage().recovered(withHoles);
        if (withHoles.size() > 1) world.saw(Situation.HOLE_UNDER_SEVERAL_GROUPS);
        if (held.get(GroupId.FIRST).state().directory().edition() < roster().edition()) {
            world.saw(Situation.GROUP_OPENED_AHEAD_OF_GROUP_1);
        }
    }

    /** A pass has ended. */
    void look(long nowNanos) {
        groups.rings().forEach(SimulatedRing::follow);
        steward.look(nowNanos);
    }

    @Override
    public Map<NodeId, String> toldZones() {
        return Map.of();
    }

    @Override
    public void follow(Directory directory, long epoch) {
        if (host.isWitness()) groups.directory().requireTrue(host.id(), directory);
        InvariantViolation.require(
                directory.edition() > wanted.edition(), "%s goes back to %s", host.id(), directory);
        wanted = directory;
        process.onDisk(process.forceNanos(), this::store);
    }

    private void store() {
        host.storage().store(wanted);
        process.onDisk(process.forceNanos(), this::catchUp);
    }

    private void catchUp() throws IOException, JournalDamaged {
        for (GroupId group : held()) {
            if (roster().hasEnded(group)) moveOut(group);
        }
        host.storage().deleteEnded();
        for (Home home : roster().homes()) {
            if (!holds(home.group())) open(home, this::nothing);
        }
        process.passSoon();
    }

    private Recovered nothing(GroupId group, LogId applied, Members members) {
        if (members.isEmpty() && host.firstMembers().isEmpty())
            world.saw(Situation.GROUP_OPENED_BY_A_NEWCOMER);
        return Recovered.NOTHING.withMembers(members);
    }

    private void moveOut(GroupId group) {
        boolean isRing = rings.containsKey(group);
        InvariantViolation.require(
                !host.isWitness()
                        || (isRing ? groups.ring(group).hasEnded() : groups.of(group).hasEnded()),
                "%s drops %s, whose keyspace is live",
                host.id(),
                group);
        steward.forget(group);
        residents.moveOut(group);
        steward.rings().forget(group);
        process.journal().forget(group);
        if (isRing) rings.remove(group).closed();
        else held.remove(group).shares().giveBack();
        host.damage().mended(group);
        world.saw(Situation.GROUP_MOVED_OUT);
    }

    private void open(Home home, Log log) throws IOException, JournalDamaged {
        // A sole survivor may commit a creation that the true history does not have.
        if (groups.directory().ever().stream()
                .noneMatch(made -> made.keyspace().equals(home.keyspace()))) return;
        switch (home.route()) {
            case Route.InGroup route -> {
                StateShelf shelf = shelf(home.group(), StateKind.KEY_VALUE);
                if (!Founding.found(shelf.live(), home, 0))
                    throw new IOException("the store takes no writes");
                Members first = route.firstMembers(host.id(), host.firstMembers());
                hold(groups.of(home.group()).world(), shelf, first, log);
            }
            case Route.OnRing(Ring ring) -> holdRing(home.group(), ring, log);
        }
    }

    private StateShelf shelf(GroupId group, StateKind kind) throws IOException {
        MemoryStates files = host.storage().states(group).files();
        return StateShelf.open(files, files, kind);
    }

    private void hold(World its, StateShelf shelf, Members first, Log log)
            throws IOException, JournalDamaged {
        var replica =
                new SimulatedReplica(
                        process,
                        its,
                        shelf,
                        state ->
                                log.after(
                                        its.group(),
                                        state.applied(),
                                        state.members().orElse(first)),
                        shares.another());
        held.put(its.group(), replica);
        residents.moveIn(its.group(), replica);
        steward.careFor(its.group(), replica.engine(), replica.state());
    }

    private void holdRing(GroupId id, Ring ring, Log log) throws IOException, JournalDamaged {
        StateShelf shelf = shelf(id, StateKind.RING);
        Recovered found = log.after(id, RingStore.applied(shelf.live()), Members.NONE);
        var replica =
                new SimulatedRingReplica(
                        process,
                        groups.ring(id),
                        ring,
                        shelf,
                        found,
                        ringMemory.another(),
                        steward.rings());
        rings.put(id, replica);
        residents.moveIn(id, replica);
        steward.rings().careFor(id, replica);
    }
}
