package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.PeerShares;
import io.quorate.core.Share;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.Home;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Recovered;
import io.quorate.core.state.Founding;
import io.quorate.core.state.LatestCache;
import io.quorate.replica.Rates;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalDamaged;
import io.quorate.replica.node.Residents;
import io.quorate.replica.node.Shares;
import io.quorate.replica.node.Steward;
import io.quorate.replica.snapshot.MemoryStates;
import io.quorate.replica.snapshot.StateShelf;
import io.quorate.replica.watch.WatchShares;

import java.io.IOException;
import java.util.List;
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

    private final SimulatedProcess process;
    private final Groups groups;
    private final Residents residents;
    private final SimulatedHost host;
    private final World world;
    private final Steward steward;
    private final SortedMap<GroupId, SimulatedReplica> held = new TreeMap<>();
    private final Shares shares;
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

    Set<GroupId> held() {
        return held.keySet();
    }

    /** Opens group 1 and the groups of the stored roster. */
    void begin(Journal journal) throws IOException, JournalDamaged {
        host.storage().deleteEnded();
        journal.enroll(roster());
        hold(world, shelf(GroupId.FIRST), in(journal, GroupId.FIRST, host.firstMembers()));
        for (Home home : roster().homes()) open(home, in(journal, home.group(), founders(home)));
        Set<GroupId> withHoles = new TreeSet<>(held.keySet());
        withHoles.removeIf(group -> held.get(group).recovered().hole().isEmpty());
        host.damage().recovered(withHoles);
        if (withHoles.size() > 1) world.saw(Situation.HOLE_UNDER_SEVERAL_GROUPS);
        if (held.get(GroupId.FIRST).state().directory().edition() < roster().edition()) {
            world.saw(Situation.GROUP_OPENED_AHEAD_OF_GROUP_1);
        }
    }

    private SimulatedReplica.Log in(Journal journal, GroupId group, Members first) {
        return state -> {
            Members members = state.members().orElse(first);
            if (members.isOnlyVoter(host.id())) journal.refuseHole();
            return journal.recovered(group, state.applied()).withMembers(members);
        };
    }

    private Members founders(Home home) {
        return ((Route.InGroup) home.route()).firstMembers(host.id(), host.firstMembers());
    }

    /** A pass has ended. */
    void look(long nowNanos) {
        steward.look(nowNanos);
    }

    @Override
    public Map<NodeId, String> toldZones() {
        return Map.of();
    }

    @Override
    public void follow(Directory directory, long epoch) {
        world.ledger().state().keyspaces().directory().requireTrue(host.id(), directory);
        InvariantViolation.require(
                directory.edition() > wanted.edition(), "%s goes back to %s", host.id(), directory);
        wanted = directory;
        process.later(process.forceNanos(), this::store);
    }

    private void store() {
        host.storage().store(wanted);
        process.later(process.forceNanos(), this::catchUp);
    }

    private void catchUp() throws IOException, JournalDamaged {
        for (GroupId group : List.copyOf(held.keySet())) {
            if (roster().hasEnded(group)) moveOut(group);
        }
        host.storage().deleteEnded();
        for (Home home : roster().homes()) {
            if (held.containsKey(home.group())) continue;
            if (founders(home).isEmpty()) world.saw(Situation.GROUP_OPENED_BY_A_NEWCOMER);
            open(home, _ -> Recovered.NOTHING.withMembers(founders(home)));
        }
        process.passSoon();
    }

    private void moveOut(GroupId group) {
        InvariantViolation.require(
                groups.of(group).hasEnded(),
                "%s drops %s, whose keyspace is live",
                host.id(),
                group);
        steward.forget(group);
        residents.moveOut(group);
        process.journal().forget(group);
        held.remove(group).shares().giveBack();
        host.damage().mended(group);
        world.saw(Situation.GROUP_MOVED_OUT);
    }

    private void open(Home home, SimulatedReplica.Log log) throws IOException, JournalDamaged {
        StateShelf shelf = shelf(home.group());
        if (!Founding.found(shelf.live(), home, 0))
            throw new IOException("the store takes no writes");
        hold(groups.of(home.group()).world(), shelf, log);
    }

    private StateShelf shelf(GroupId group) throws IOException {
        MemoryStates files = host.storage().states(group).files();
        return StateShelf.open(files, files);
    }

    private void hold(World its, StateShelf shelf, SimulatedReplica.Log log)
            throws IOException, JournalDamaged {
        var replica = new SimulatedReplica(process, its, shelf, log, shares.another());
        held.put(its.group(), replica);
        residents.moveIn(its.group(), replica);
        steward.careFor(its.group(), replica.engine(), replica.state());
    }
}
