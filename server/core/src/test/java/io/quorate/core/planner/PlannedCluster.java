package io.quorate.core.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Route;
import io.quorate.core.command.Usage;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Zones;
import io.quorate.core.planner.NodeState.Health;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A directory with its nodes, on which the planners' changes are applied by the real rules. */
final class PlannedCluster {

    private static final int ROUNDS_MAX = 2_000;

    private final SortedMap<NodeId, NodeState> nodes = new TreeMap<>();

    /** The voters of the groups that do not follow their replica sets. */
    private final SortedMap<GroupId, SortedSet<NodeId>> votes = new TreeMap<>();

    private List<NodeId> voters;
    private String site = "east";
    private Directory directory = Directory.EMPTY;
    private long groupBytes = 1 << 20;

    /** The first {@code voters} nodes vote in group 1. */
    PlannedCluster(int voters) {
        this.voters = IntStream.rangeClosed(1, voters).mapToObj(PlannedCluster::node).toList();
    }

    /** Makes these nodes the voters of group 1. */
    void switchTo(int... numbers) {
        voters = IntStream.of(numbers).mapToObj(PlannedCluster::node).toList();
    }

    /** From now on, the groups report the voters that they have now. */
    void holdVotes() {
        directory
                .replicaSets()
                .forEach((group, set) -> votes.put(group, NodeId.nodesOf(set.voters())));
    }

    /** Puts the nodes that are added from now on into this site. */
    PlannedCluster in(String name) {
        site = name;
        return this;
    }

    static NodeId node(int number) {
        return new NodeId((number < 10 ? "n0" : "n") + number);
    }

    /** Adds nodes, which take turns in so many zones, each on a host of its own. */
    PlannedCluster grow(int more, int zones) {
        for (int i = 0; i < more; i++) add("z" + nodes.size() % zones, "h" + nodes.size());
        return this;
    }

    void add(String zone, String host) {
        NodeId id = node(nodes.size() + 1);
        nodes.put(
                id,
                new NodeState(
                        id, site, zone, host, Health.UP, DiskUsage.UNKNOWN, Integer.MAX_VALUE));
    }

    /** Removes a member, of which the rings' replicas learn before the planner does. */
    void remove(int number) {
        nodes.remove(node(number));
        for (GroupId ring : directory.rings().keySet())
            directory =
                    directory.after(
                            new Command.ChangeRing(ring, new RingChange.Follow()),
                            state().members());
    }

    void set(int number, Health health) {
        set(number, health, DiskUsage.UNKNOWN);
    }

    void set(int number, Health health, DiskUsage disk) {
        nodes.compute(
                node(number),
                (id, its) ->
                        new NodeState(
                                id,
                                its.site(),
                                its.zone(),
                                its.host(),
                                health,
                                disk,
                                its.capacity()));
    }

    void setGroupBytes(long bytes) {
        groupBytes = bytes;
    }

    /** Creates groups of three copies where the planner wants them. */
    PlannedCluster create(int groups) {
        for (int i = 0; i < groups; i++) {
            InitialReplicas nodes = InitialReplicas.choose(state(), 3, List.of());
            add(Route.InGroup.placedOn(EngineKind.RAFT, 3, nodes.voters(), nodes.learners()));
        }
        return this;
    }

    /** Creates rings of three copies on the voters. */
    PlannedCluster createRings(int rings) {
        var settings = new RingSettings(3, 2, 2, RingSettings.Conflict.SIBLINGS);
        for (int i = 0; i < rings; i++)
            add(
                    new Route.OnRing(
                            Ring.create(
                                    settings,
                                    Bytes.wrap(new byte[Ring.SECRET_BYTES]),
                                    voters,
                                    Zones.NONE)));
        return this;
    }

    /** Takes each step that a ring's replicas would ask for, until its alteration has ended. */
    private void finishAlteration(GroupId group) {
        for (int round = 0; ring(group).isChanging(); round++) {
            Ring ring = ring(group);
            assertTrue(round < ROUNDS_MAX, ring::toString);
            List<RingChange> steps =
                    new ArrayList<>(
                            List.of(
                                    new RingChange.Follow(),
                                    new RingChange.Advance(ring.version())));
            for (int seat = 0; seat < ring.seats().size(); seat++)
                steps.addAll(List.of(new RingChange.Joined(seat), new RingChange.Left(seat)));
            for (RingChange step : steps)
                directory = directory.after(new Command.ChangeRing(group, step), state().members());
        }
    }

    Ring ring(GroupId group) {
        return directory.rings().get(group);
    }

    /** Creates a group on all members, and then sets its copies. */
    void createOnAll(int copies) {
        add(new Route.InGroup(EngineKind.RAFT, Members.NONE));
        apply(new PlacementChange.SetCopies(directory.last(), copies, state().members().ids()));
    }

    private void add(Route route) {
        int id = directory.last().value() + 1;
        var keyspace =
                new Keyspace(
                        id,
                        "k" + id,
                        1,
                        Keyspace.Replication.CONSENSUS,
                        KeyspaceLimits.NONE,
                        new Usage(0, 0),
                        Keyspace.Stage.LIVE);
        directory = directory.with(keyspace, route);
    }

    /** Each group is led by its first replica that is up. */
    ClusterState state() {
        List<Member> members = new ArrayList<>();
        for (NodeId id : nodes.keySet()) {
            var suffrage = voters.contains(id) ? Member.Suffrage.VOTER : Member.Suffrage.LEARNER;
            members.add(new Member(id, "", OptionalLong.of(1), suffrage, suffrage));
        }
        SortedMap<GroupId, ClusterState.Group> led = new TreeMap<>();
        var state =
                new ClusterState(
                        directory,
                        new Members(Members.Phase.SETTLED, members, List.of()),
                        nodes,
                        led,
                        new TreeMap<>());
        SortedMap<GroupId, ReplicaSet> sets = directory.replicaSets();
        for (GroupId group : sets.keySet()) {
            SortedSet<NodeId> voting =
                    votes.getOrDefault(group, NodeId.nodesOf(sets.get(group).voters()));
            voting.stream()
                    .filter(state::isUp)
                    .findFirst()
                    .ifPresent(
                            it -> led.put(group, new ClusterState.Group(it, groupBytes, voting)));
        }
        return state;
    }

    void apply(PlacementChange change) {
        directory = PlacementRules.apply(change, directory, state().members());
    }

    MovePlan plan() {
        return MovePlanner.plan(state());
    }

    /** Carries out plans until one is empty. Returns how many replicas were moved. */
    int rest() {
        int moves = 0;
        for (int round = 0; round < ROUNDS_MAX; round++) {
            ClusterState state = state();
            List<PlacementChange> changes = MovePlanner.plan(state).changes();
            if (changes.isEmpty()) return moves;
            for (PlacementChange change : changes) {
                Members members = state.members();
                assertEquals(Optional.empty(), PlacementRules.whyNot(change, directory, members));
                directory = PlacementRules.apply(change, directory, members);
                if (change instanceof PlacementChange.MoveRing move) {
                    finishAlteration(move.group());
                    moves++;
                }
                if (!(change instanceof PlacementChange.BeginMove begin)) continue;
                var end = new PlacementChange.EndMove(begin.group(), begin.after() + 1, true);
                directory = PlacementRules.apply(end, directory, members);
                moves++;
            }
        }
        throw new AssertionError("the planner does not come to rest");
    }

    List<SortedSet<NodeId>> holders() {
        return Stream.concat(
                        directory.replicaSets().values().stream().map(ReplicaSet::nodes),
                        directory.rings().values().stream()
                                .map(ring -> new TreeSet<>(ring.holders())))
                .toList();
    }

    /** Each group must have so many voters in a site, and so many learners outside it. */
    void assertRoles(String primary, int voting, int learning) {
        for (ReplicaSet set : directory.replicaSets().values()) {
            assertEquals(
                    List.of(voting, learning),
                    List.of(set.voters().size(), set.learners().size()),
                    set::toString);
            for (NodeId replica : set.replicas())
                assertEquals(
                        set.isLearner(replica),
                        !nodes.get(replica.node()).site().equals(primary),
                        set::toString);
        }
    }

    long replicasOn(int number) {
        return holders().stream().filter(its -> its.contains(node(number))).count();
    }

    void assertSpread(int zones, int hosts) {
        ClusterState state = state();
        for (var its : holders())
            assertTrue(state.domains(its).covers(new FailureDomains(zones, hosts)), its::toString);
    }
}
