package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Ring;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaMove;
import io.quorate.core.placement.ReplicaMove.Reason;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.planner.NodeState.Health;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * Plans the moves of replicas. Its rules have the order of {@link Reason}. Each move improves one
 * rule and harms no earlier one, so the planner comes to rest. No move lowers the number of a
 * group's zones or hosts, unless the group has too many replicas. Each site is planned by itself,
 * the primary one first. A ring's move takes one of its few seats, and weakens calls with quorums
 * of their own. So a ring moves only for a drain or a switchover, and gains a replica that it
 * lacks.
 */
public final class MovePlanner {

    /** A group must change its replicas. {@code from} is the node that gives one up, if any. */
    private record Need(GroupId group, Reason reason, Optional<NodeId> from) {}

    private final SiteState site;
    private final ClusterState cluster;
    private final SortedMap<GroupId, ReplicaSet> sets;
    private final SortedMap<GroupId, Ring> rings;
    private final NodeLoads loads;

    /** The plan for all sites, with at most one change for each group. */
    private final SortedMap<GroupId, PlacementChange> changes;

    private final List<MovePlan.Obstacle> obstacles;

    /** The nodes of the groups that have no move, no need of one, a leader, and all replicas up. */
    private final SortedMap<GroupId, List<NodeId>> movable = new TreeMap<>();

    private MovePlanner(
            SiteState site,
            SortedMap<GroupId, PlacementChange> changes,
            List<MovePlan.Obstacle> obstacles) {
        this.site = site;
        this.cluster = site.cluster();
        this.sets = cluster.directory().replicaSets();
        this.rings = site.isPrimary() ? cluster.directory().rings() : new TreeMap<>();
        this.loads = new NodeLoads(cluster);
        this.changes = changes;
        this.obstacles = obstacles;
    }

    public static MovePlan plan(ClusterState cluster) {
        SortedMap<GroupId, PlacementChange> changes = new TreeMap<>();
        List<MovePlan.Obstacle> obstacles = new ArrayList<>();
        for (SiteState site : SiteState.of(cluster)) {
            var planner = new MovePlanner(site, changes, obstacles);
            planner.meetNeeds();
            if (cluster.directory().placement().isPaused()) continue;
            planner.widenSpreads();
            planner.relieveDisks();
            planner.balance();
        }
        return new MovePlan(List.copyOf(changes.values()), obstacles);
    }

    /** The nodes of a group's replicas in this site, or of all replicas of a ring. */
    private List<NodeId> nodesOf(GroupId group) {
        if (rings.containsKey(group)) return rings.get(group).replicas();
        return NodeId.nodesOf(sets.get(group).replicas()).stream().filter(site::has).toList();
    }

    /**
     * How many more replicas than it should a group has in this site; negative if it lacks some.
     */
    private int surplus(GroupId group, List<NodeId> nodes) {
        Ring ring = rings.get(group);
        return nodes.size()
                - (ring != null ? ring.settings().copies() : site.copies(sets.get(group).copies()));
    }

    private void meetNeeds() {
        List<Need> needs = new ArrayList<>();
        for (GroupId group : sets.keySet()) {
            if (changes.containsKey(group)) continue;
            ReplicaSet set = sets.get(group);
            List<NodeId> nodes = nodesOf(group);
            Optional<SortedSet<NodeId>> voters =
                    site.isPrimary() ? site.nextVoters(set) : Optional.empty();
            Optional<Need> need = needOf(group, nodes);
            SortedSet<NodeId> voting = voting(group);
            if (!voting.isEmpty() && waitsForLostVoter(set, voting)) {
                changes.put(
                        group, new PlacementChange.CancelSwitchover(group, set.moves(), voting));
            } else if (set.move().isPresent()) {
                if (mustCancel(set.move().get(), nodes))
                    changes.put(group, new PlacementChange.CancelMove(group, set.moves()));
            } else if (voters.isPresent()) {
                changes.put(
                        group, new PlacementChange.Switchover(group, set.moves(), voters.get()));
            } else if (need.isPresent()) {
                needs.add(need.get());
            } else if (cluster.groups().containsKey(group)
                    && nodes.stream().allMatch(cluster::isUp)) {
                movable.put(group, nodes);
            }
        }
        rings.forEach((group, ring) -> planRing(group, ring).ifPresent(needs::add));
        needs.sort(Comparator.comparing(Need::reason));
        needs.forEach(this::meet);
    }

    /** The replicas that vote in a group, by its leader's report; none if it has no leader. */
    private SortedSet<NodeId> voting(GroupId group) {
        ClusterState.Group reported = cluster.groups().get(group);
        var voting = new TreeSet<>(sets.get(group).replicas());
        voting.removeIf(replica -> reported == null || !reported.voters().contains(replica.node()));
        return voting;
    }

    /**
     * Whether a lost replica in this site is yet to get its vote. The group waits for it to catch
     * up, and so can end no move, nor the cancel of one.
     */
    private boolean waitsForLostVoter(ReplicaSet set, SortedSet<NodeId> voting) {
        SortedSet<NodeId> awaited = set.voters();
        awaited.removeAll(voting);
        set.move()
                .filter(move -> !move.isCancelled())
                .flatMap(ReplicaMove::old)
                .ifPresent(awaited::remove);
        return awaited.stream()
                .map(NodeId::node)
                .anyMatch(node -> site.has(node) && isStalled(node));
    }

    private boolean isStalled(NodeId node) {
        return cluster.health(node).compareTo(Health.STALLED) >= 0;
    }

    /** The move that a ring needs. If it has one, this cancels it or names what it waits for. */
    private Optional<Need> planRing(GroupId group, Ring ring) {
        // A restored ring first takes voters by itself.
        if (ring.holders().isEmpty()) return Optional.empty();
        var left = new TreeSet<>(ring.replicas());
        left.addAll(ring.goal().replicas());
        left.retainAll(cluster.directory().hostsOf(ring, cluster.members()));
        if (left.size() < ring.goal().settings().copies()) {
            fill(group, ring, left);
            return Optional.empty();
        }
        if (mustCancel(ring)) {
            var old = new TreeSet<>(ring.at(Ring.Stage.FULL));
            changes.put(group, new PlacementChange.MoveRing(group, ring.version(), old));
            return Optional.empty();
        }
        if (ring.isChanging()) {
            var repair = new Need(group, Reason.REPAIR, Optional.empty());
            whyStuck(ring.holders()).ifPresent(why -> block(repair, why));
            return Optional.empty();
        }
        return ring.replicas().stream()
                .filter(node -> !site.has(node))
                .findFirst()
                .map(node -> new Need(group, Reason.STANDBY, Optional.of(node)))
                .or(() -> needOf(group, ring.replicas()));
    }

    /** Gives a ring the replicas that it lacks. That takes none away, so it waits for nothing. */
    private void fill(GroupId group, Ring ring, SortedSet<NodeId> left) {
        var need = new Need(group, Reason.COPIES, Optional.empty());
        List<NodeId> added = loads.newcomers(group, left, ring.goal().settings().copies());
        if (ring.seats().size() >= Dot.SEATS_MAX) {
            block(need, whyWait(ring).orElseThrow());
        } else if (added.isEmpty()) {
            block(need, "no member can take the replica: " + loads.whyNone(left, group));
        } else {
            var replicas = new TreeSet<>(left);
            replicas.addAll(added);
            changes.put(group, new PlacementChange.MoveRing(group, ring.version(), replicas));
            added.forEach(node -> loads.add(group, Optional.empty(), Optional.of(node)));
        }
    }

    /**
     * Whether a move of the planner waits for a target that is gone, and has taken no old replica.
     */
    private boolean mustCancel(Ring ring) {
        var move = RingMove.of(ring);
        return !cluster.directory().placement().isPaused()
                && ring.target().isPresent()
                && ring.at(Ring.Stage.FULL).size() == ring.goal().settings().copies()
                && ring.at(Ring.Stage.RETIRING).isEmpty()
                && move.leaving().stream()
                        .anyMatch(node -> cluster.isDraining(node) || !site.has(node))
                && move.joining().stream()
                        .filter(cluster.nodes()::containsKey)
                        .anyMatch(this::isLostAsTarget);
    }

    private boolean isLostAsTarget(NodeId target) {
        return isStalled(target)
                || cluster.isDraining(target)
                || cluster.nodes().get(target).disk().isFull();
    }

    /** Whether a move cannot finish, or keeps the group from a repair that is more urgent. */
    private boolean mustCancel(ReplicaMove move, List<NodeId> nodes) {
        if (move.isCancelled()
                || move.added().isEmpty()
                || cluster.directory().placement().isPaused()) return false;
        NodeId target = move.added().get().node();
        if (!site.has(target)) return false;
        if (isLostAsTarget(target)) return true;
        boolean isUrgent = move.old().map(old -> isDead(old.node())).orElse(true);
        return !isUrgent
                && move.reason() != Reason.OPERATOR
                && nodes.stream().anyMatch(this::isDead);
    }

    private boolean isDead(NodeId node) {
        return cluster.health(node) == Health.DEAD;
    }

    private Optional<Need> needOf(GroupId group, List<NodeId> nodes) {
        int surplus = surplus(group, nodes);
        if (surplus > 0)
            return Optional.of(
                    new Need(group, Reason.COPIES, Optional.of(leastNeeded(group, nodes))));
        Optional<NodeId> dead =
                nodes.stream()
                        .filter(this::isDead)
                        .min(Comparator.comparing(cluster.nodes()::containsKey));
        if (dead.isPresent()) return Optional.of(new Need(group, Reason.REPAIR, dead));
        Optional<NodeId> draining =
                nodes.stream().filter(cluster::isDraining).min(Comparator.comparing(cluster::isUp));
        if (surplus < 0
                && (draining.isEmpty() || !loads.targets(group, nodes, Optional.empty()).isEmpty()))
            return Optional.of(
                    new Need(
                            group,
                            site.isPrimary() ? Reason.COPIES : Reason.STANDBY,
                            Optional.empty()));
        return draining.map(node -> new Need(group, Reason.DRAIN, Optional.of(node)));
    }

    /**
     * The node whose replica a group misses least. Learners go first. Among equals the leader
     * stays, because in a diverged group it has the state that the operator has chosen.
     */
    private NodeId leastNeeded(GroupId group, List<NodeId> nodes) {
        SortedSet<NodeId> learners = NodeId.nodesOf(sets.get(group).learners());
        ClusterState.Group led = cluster.groups().get(group);
        return Collections.max(
                nodes,
                Comparator.<NodeId, Boolean>comparing(learners::contains)
                        .thenComparing(cluster.byDispensability(nodes))
                        .thenComparing(node -> led == null || !led.leader().equals(node))
                        .thenComparingInt(loads::replicas));
    }

    private void meet(Need need) {
        List<NodeId> nodes = nodesOf(need.group);
        List<NodeId> staying =
                need.from.map(from -> ClusterState.without(nodes, from)).orElse(nodes);
        Optional<String> wait = whyWait(need, staying);
        if (wait.isPresent()) block(need, wait.get());
        else if (surplus(need.group, nodes) > 0) begin(need, Optional.empty());
        else moveToBest(need, nodes, staying);
    }

    private Optional<String> whyWait(Need need, List<NodeId> staying) {
        // A pause holds up no part of a switchover.
        boolean isSwitchover = need.reason == Reason.STANDBY && rings.containsKey(need.group);
        if (cluster.directory().placement().isPaused() && !isSwitchover)
            return Optional.of("placement is paused");
        if (rings.containsKey(need.group)) return whyWait(rings.get(need.group));
        if (!cluster.groups().containsKey(need.group))
            return Optional.of("the group has no leader, or is divided: see 'kvctl digest'");
        // If the switchover is called off, the group needs this vote again.
        if (need.reason == Reason.COPIES
                && need.from
                        .flatMap(sets.get(need.group)::replicaOn)
                        .filter(sets.get(need.group)::isLearner)
                        .filter(voting(need.group)::contains)
                        .isPresent()) return Optional.of("the group is switching over");
        boolean isOfMember = need.from.filter(cluster.nodes()::containsKey).isPresent();
        if (need.reason == Reason.REPAIR)
            return isOfMember && cluster.hasOutage()
                    ? Optional.of("a third of the members is down")
                    : Optional.empty();
        // A group with a silent replica does not give up one that works.
        if (need.from.filter(cluster::isUp).isEmpty()) return Optional.empty();
        return staying.stream()
                .filter(node -> !cluster.isUp(node))
                .findFirst()
                .map(node -> "the group's replica on " + node + " is down");
    }

    /**
     * An alteration needs all replicas. To give one up may lose writes, so the operator decides.
     */
    private Optional<String> whyStuck(List<NodeId> holders) {
        return holders.stream()
                .filter(node -> cluster.nodes().containsKey(node) && !cluster.isUp(node))
                .findFirst()
                .map(
                        node ->
                                "its replica on "
                                        + node
                                        + " is down: start that member, or remove it");
    }

    private Optional<String> whyWait(Ring ring) {
        // The last seats are kept for the replacement of removed members.
        return ring.seats().size() >= Dot.SEATS_MAX - ring.settings().copies()
                ? Optional.of(
                        "it has had nearly "
                                + Dot.SEATS_MAX
                                + " replicas: export it into a new keyspace")
                : whyStuck(ring.replicas());
    }

    private void moveToBest(Need need, List<NodeId> nodes, List<NodeId> staying) {
        List<NodeId> able = loads.targets(need.group, staying, need.from);
        Spread now = cluster.spread(nodes);
        List<NodeId> fitting =
                able.stream().filter(node -> cluster.spread(staying, node).covers(now)).toList();
        if (able.isEmpty()) {
            block(need, "no member can take the replica: " + loads.whyNone(nodes, need.group));
        } else if (fitting.isEmpty()) {
            boolean isZone = cluster.spread(staying, able.getFirst()).zones() < now.zones();
            block(
                    need,
                    "each member that can take the replica would leave the group "
                            + (isZone ? "in fewer zones" : "on fewer hosts"));
        } else {
            // A repair takes any target with the best spread. Other moves wait for the best one.
            Spread best = cluster.spread(staying, fitting.getFirst());
            boolean isRepair = need.reason == Reason.REPAIR;
            Optional<NodeId> free =
                    fitting.stream()
                            .filter(
                                    node ->
                                            cluster.spread(staying, node).equals(best)
                                                    && !loads.isBusy(node))
                            .filter(
                                    node ->
                                            isRepair
                                                    || loads.replicas(node)
                                                            == loads.replicas(fitting.getFirst()))
                            .findFirst();
            if (free.isPresent() && (isRepair || need.from.filter(loads::isBusy).isEmpty()))
                begin(need, free);
            else block(need, "it waits for other moves to end");
        }
    }

    private void block(Need need, String why) {
        obstacles.add(new MovePlan.Obstacle(need.group, need.reason, why));
    }

    private void begin(Need need, Optional<NodeId> to) {
        changes.put(need.group, change(need, to));
        loads.add(need.group, need.from, to);
        movable.remove(need.group);
    }

    private PlacementChange change(Need need, Optional<NodeId> to) {
        Ring ring = rings.get(need.group);
        if (ring == null)
            return new PlacementChange.BeginMove(
                    need.group, sets.get(need.group).moves(), need.from, to, need.reason);
        var replicas = new TreeSet<>(ring.replicas());
        need.from.ifPresent(replicas::remove);
        to.ifPresent(replicas::add);
        return new PlacementChange.MoveRing(need.group, ring.version(), replicas);
    }

    private void widenSpreads() {
        Spread widest = cluster.spread(cluster.nodes().keySet());
        for (GroupId group : List.copyOf(movable.keySet())) {
            List<NodeId> nodes = movable.get(group);
            Spread now = cluster.spread(nodes);
            if (now.covers(
                    new Spread(
                            Math.min(nodes.size(), widest.zones()),
                            Math.min(nodes.size(), widest.hosts())))) continue;
            nodes.stream()
                    .sorted(Comparator.comparingInt(loads::replicas).reversed())
                    .filter(from -> widensSpread(group, nodes, from))
                    .findFirst()
                    .ifPresent(from -> move(group, Reason.SPREAD, from));
        }
    }

    private boolean widensSpread(GroupId group, List<NodeId> nodes, NodeId from) {
        List<NodeId> staying = ClusterState.without(nodes, from);
        Spread now = cluster.spread(nodes);
        if (now.equals(cluster.spread(staying).plusOne())) return false;
        return loads.targets(group, staying, Optional.of(from)).stream()
                .map(to -> cluster.spread(staying, to))
                .anyMatch(next -> next.covers(now) && !next.equals(now));
    }

    private void relieveDisks() {
        List<GroupId> largestFirst = new ArrayList<>(movable.keySet());
        largestFirst.sort(Comparator.comparingLong(cluster::bytes).reversed());
        for (GroupId group : largestFirst) {
            movable.get(group).stream()
                    .filter(node -> loads.needsRelief(node, group))
                    .findFirst()
                    .ifPresent(from -> move(group, Reason.DISK, from));
        }
    }

    private void move(GroupId group, Reason reason, NodeId from) {
        List<NodeId> nodes = movable.remove(group);
        moveToBest(
                new Need(group, reason, Optional.of(from)),
                nodes,
                ClusterState.without(nodes, from));
    }

    /** Fills the nodes with the fewest replicas from those that have at least two more. */
    private void balance() {
        List<NodeId> emptiestFirst = new ArrayList<>(cluster.nodes().keySet());
        emptiestFirst.sort(Comparator.comparingInt(loads::replicas));
        // A source that could give to an emptier node waits for it. Otherwise replicas move twice.
        Set<NodeId> promised = new TreeSet<>();
        int most = emptiestFirst.stream().mapToInt(loads::replicas).max().orElse(0);
        for (NodeId to : emptiestFirst) {
            if (loads.replicas(to) > most - 2 || loads.whyNot(to, 0).isPresent()) continue;
            List<Need> offers = offersTo(to, promised);
            while (!loads.isBusy(to) && takeBest(offers, to)) offers = offersTo(to, promised);
            offers.forEach(offer -> promised.add(offer.from.orElseThrow()));
        }
    }

    /** The replicas whose move to a node would even out the counts. */
    private List<Need> offersTo(NodeId to, Set<NodeId> promised) {
        List<Need> offers = new ArrayList<>();
        int least = loads.replicas(to) + 2;
        movable.forEach(
                (group, nodes) -> {
                    for (NodeId from : nodes) {
                        if (loads.replicas(from) < least
                                || promised.contains(from)
                                || nodes.contains(to)) continue;
                        if (cluster.spread(ClusterState.without(nodes, from), to)
                                        .covers(cluster.spread(nodes))
                                && loads.whyNot(to, cluster.bytes(group)).isEmpty())
                            offers.add(new Need(group, Reason.BALANCE, Optional.of(from)));
                    }
                });
        return offers;
    }

    /** Moves the smallest replica of the fullest node. Returns false if there is none now. */
    private boolean takeBest(List<Need> offers, NodeId to) {
        ToIntFunction<Need> ofSource = offer -> loads.replicas(offer.from.orElseThrow());
        int most = offers.stream().mapToInt(ofSource).max().orElse(0);
        Optional<Need> best =
                offers.stream()
                        .filter(
                                offer ->
                                        ofSource.applyAsInt(offer) == most
                                                && !loads.isBusy(offer.from.orElseThrow()))
                        .min(Comparator.comparingLong(offer -> cluster.bytes(offer.group)));
        best.ifPresent(offer -> begin(offer, Optional.of(to)));
        return best.isPresent();
    }
}
