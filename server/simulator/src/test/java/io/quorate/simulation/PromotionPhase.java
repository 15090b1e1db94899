package io.quorate.simulation;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Sites;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.txn.TxnTable;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.standby.PromotionPlan;
import io.quorate.replica.standby.PromotionState;
import io.quorate.simulation.check.LagCheck;
import io.quorate.simulation.check.PromotionCheck;
import io.quorate.simulation.client.ClientLink;
import io.quorate.simulation.client.SimulatedClient;
import io.quorate.simulation.fault.FaultHealer;
import io.quorate.simulation.fault.PromotionOperator;
import io.quorate.simulation.model.CommittedHistory;
import io.quorate.simulation.node.SimulatedGroupHost;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.workload.TxnWorkload;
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
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The ending in which one site is lost or cut off in the middle of the faults, and the other is
 * promoted. The old site goes on with the true history as long as it can. The new one has to serve
 * every keyspace and take in a new member, and the old one is fenced when it returns. With placed
 * groups, some runs lose part of a site too, and recover from what is left of it. So do all runs
 * with one site.
 */
final class PromotionPhase {

    private static final long PROBE_NANOS = 40_000_000;

    /** A site that has a majority needs far less for its promotion. */
    private static final long PROMOTION_NANOS_MAX = 30_000_000_000L;

    /** A site that may lack a majority gets this long. */
    private static final long ATTEMPT_NANOS = 4_000_000_000L;

    private static final Command PUT =
            new Command.Put(Keyspaces.DEFAULT, Bytes.utf8("probe"), Bytes.EMPTY);

    /** A write that the checks of the old site's clients need not know. */
    private static final Command NO_CHANGE = new Command.RaiseVersion(ClusterVersion.NEWEST);

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final Optional<TxnWorkload> txns;
    private final World world;
    private final ProgressWaiter waiter;
    private final SplittableRandom random;
    private final PromotionCheck check;
    private final LagCheck lags;
    private final List<SimulatedHost> standbys = new ArrayList<>();
    private final List<SimulatedHost> others = new ArrayList<>();
    private boolean isFenced;

    /** Present for a recovery: the members of the site that are lost. */
    private Optional<SortedSet<NodeId>> lost = Optional.empty();

    private final RetryTimer retries;

    PromotionPhase(
            SimulatedGroups groups,
            SimulatedCluster cluster,
            FaultHealer healer,
            Optional<TxnWorkload> txns) {
        this.groups = groups;
        this.cluster = cluster;
        this.healer = healer;
        this.txns = txns;
        world = groups.first().world();
        retries = new RetryTimer(world, PROBE_NANOS);
        waiter = new ProgressWaiter(groups.first(), cluster);
        random = world.randomness().of("promotion");
        check = new PromotionCheck(groups, cluster);
        lags = new LagCheck(groups);
        if (groups.standby().filter(StandbyPlan::hasGoodClocks).isPresent()) readLags();
    }

    private void readLags() {
        SimulatedHost host = cluster.hosts().get(random.nextInt(cluster.hosts().size()));
        if (host.isUp() && !host.isPaused() && host.isWitness()) {
            SimulatedGroupHost node = host.process().orElseThrow().hosting();
            lags.shown(host.id(), node.standby().status(), node.directory());
        }
        healer.after(PROBE_NANOS, this::readLags);
    }

    void run() {
        Optional<Set<NodeId>> victims =
                world.randomness().seed() < RunPlan.LOST_GROUP_SEEDS_FROM
                        ? Optional.empty()
                        : Optional.of(new GroupLossTrigger(groups, cluster).awaitVictims());
        healer.endFaults();
        String site = loseASite(victims);
        if (standbys.isEmpty()) return;
        boolean linkReturns = random.nextInt(4) == 0 && lost.isEmpty();
        if (linkReturns) restoreLinksOnceFrozen();
        boolean mustSucceed =
                lost.isPresent()
                        ? standbys.stream().allMatch(host -> takesPart(site, host.id()))
                        : haveMajority(site) && !linkReturns;
        var operator = new PromotionOperator(world, cluster, site, lost, standbys, check);
        operator.begin();
        long endNanos = world.nowNanos() + (mustSucceed ? PROMOTION_NANOS_MAX : ATTEMPT_NANOS);
        waiter.until(
                "an end of the promotion",
                () ->
                        check.plan().isPresent()
                                || operator.wasPrimary()
                                || world.nowNanos() >= endNanos);
        InvariantViolation.require(
                check.plan().isPresent() || operator.wasPrimary() || !mustSucceed,
                "site %s is never promoted",
                site);
        if (check.plan().isEmpty()) return;

        PromotionPlan chosen = check.plan().get();
        count(chosen);
        lags.verify(chosen);
        probeOldSite();
        List<SimulatedHost> voters =
                new ArrayList<>(chosen.members().ids().stream().map(cluster::host).toList());
        boolean hasLostGroups = new LostGroupPhase(world, waiter, check, voters).run();
        requireService(voters);
        check.losses().requireWholeTxns(voters.getFirst().storage().roster().consensusGroups());
        if (check.losses().hasMetHalfCommitted())
            world.hit(Situation.LOST_GROUP_LEFT_A_COMMIT_OPEN);
        if (txns.isPresent() && !operator.allowsTorn() && !hasLostGroups) {
            txns.get().requireWhole(group -> states(voters, group).stream().findFirst());
            world.hit(Situation.PROMOTION_KEPT_TXNS_WHOLE);
        }
        waiter.until("an end of the faults", operator::areFaultsOver);
        requireFence(chosen, voters);
        if (random.nextInt(3) == 0) addMember(voters);
        requireService(voters);
        requireRecord(chosen, voters);
        // The revisions of a kept entry that was never committed have two meanings.
        long cut = Math.min(check.cut(GroupId.FIRST), world.history().applied());
        if (check.isShared(GroupId.FIRST, cut)) new ReturningClients(waiter, voters).verify(cut);
    }

    private static void requireRecord(PromotionPlan chosen, List<SimulatedHost> voters) {
        for (KeyValueMachine state : states(voters, GroupId.FIRST))
            InvariantViolation.require(
                    state.losses().getOrDefault(chosen.epoch(), List.of()).equals(chosen.losses()),
                    "the cluster records %s, and the plan gave up %s",
                    state.losses(),
                    chosen.losses());
    }

    /** Returns the name of the site that is left. Its nodes are healed, and hear no client. */
    private String loseASite(Optional<Set<NodeId>> victims) {

        Members members = groups.first().memberships().committedMembers();
        if (groups.standby().isEmpty()
                || (groups.placement().isPresent() && random.nextInt(3) == 0)) {
            lost = Optional.of(new TreeSet<>());
            check.expectRecovery();
        }
        String primary = groups.siteOf(members.voters().first());
        String site =
                random.nextInt(6) > 0 && lost.isEmpty()
                        ? StandbyPlan.SITES.get(1 - StandbyPlan.SITES.indexOf(primary))
                        : primary;
        cluster.all().forEach(host -> host.observe(check));
        boolean isCutOff = random.nextBoolean();
        world.event("site lost", Trace.NOBODY, site.hashCode(), site + " is left");
        for (SimulatedHost host : List.copyOf(cluster.hosts())) {
            // Removed members that nobody stops or tells could promote the site that they once
            // were.
            boolean isInSite = groups.siteOf(host.id()).equals(site);
            boolean isNamed =
                    lost.isPresent()
                            && isInSite
                            && members.find(host.id()).isPresent()
                            && (host.isLost()
                                    || victims.map(its -> its.contains(host.id()))
                                            .orElseGet(random::nextBoolean));
            if (isNamed) lost.get().add(host.id());
            if (host.isLost() || members.isRemoved(host.id())) cluster.retire(host);
            else (isInSite && !isNamed ? standbys : others).add(host);
        }
        groups.all().forEach(SimulatedGroup::stop);
        cutClientsFrom(standbys);
        for (SimulatedHost old : others) {
            for (SimulatedHost standby : standbys) {
                cluster.network().cut(old.index(), standby.index(), true);
                cluster.network().cut(standby.index(), old.index(), true);
            }
            if (!isCutOff) old.turnOff();
        }
        // After a crash, a node no longer knows its last entries to be committed.
        if (lost.isPresent() && random.nextBoolean())
            standbys.stream()
                    .filter(SimulatedHost::isUp)
                    .forEach(host -> host.losePower("power lost with the others"));
        heal(standbys);
        if (isCutOff) heal(others);
        return site;
    }

    /** The old site returns in the middle of the promotion, and sends what the others lack. */
    private void restoreLinksOnceFrozen() {
        if (standbys.stream()
                .allMatch(host -> host.storage().promotion().equals(PromotionState.NONE))) {
            world.scheduler().after(PROBE_NANOS / 8, this::restoreLinksOnceFrozen);
            return;
        }
        heal(Stream.concat(standbys.stream(), others.stream()).toList());
        world.hit(Situation.OLD_SITE_RETURNED_IN_A_PROMOTION);
    }

    /** The checks of clients know only the old site's history. */
    private void cutClientsFrom(List<SimulatedHost> hosts) {
        for (SimulatedClient client : cluster.clients())
            client.links().stream()
                    .filter(link -> hosts.contains(link.host()))
                    .forEach(ClientLink::cut);
    }

    private void heal(List<SimulatedHost> hosts) {
        hosts.forEach(SimulatedHost::heal);
        cluster.network().healAll(hosts.stream().map(SimulatedHost::index).toList());
    }

    /** Whether the nodes that are left are a majority of their site, whichever of them is asked. */
    private boolean haveMajority(String site) {
        List<Sites> views = new ArrayList<>(List.of(groups.directory().sites()));
        standbys.forEach(host -> views.add(host.storage().roster().sites()));
        Predicate<NodeId> takesPart = node -> takesPart(site, node);
        return views.stream()
                        .allMatch(view ->
                                view.members(site).isEmpty() || view.isMajority(site, takesPart))
                && standbys.stream().map(SimulatedHost::id).anyMatch(takesPart);
    }

    private boolean takesPart(String site, NodeId node) {
        return standbys.contains(cluster.host(node))
                && groups.first().memberships().committedMembers().find(node).isPresent()
                && (groups.standby().isEmpty()
                        || cluster.host(node).storage().roster().sites().of(node).equals(site));
    }

    /** The groups that go on. No node of a run opens one that the old history has never created. */
    private List<GroupId> keptGroups() {
        return groups.all().stream()
                .map(SimulatedGroup::id)
                .filter(id -> check.plan().orElseThrow().sources().containsKey(id))
                .toList();
    }

    private void count(PromotionPlan chosen) {
        if (lost.isPresent()) world.hit(Situation.CLUSTER_RECOVERED);
        world.hit(Situation.SITE_PROMOTED);
        if (groups.directory().sites().members(chosen.site()).size()
                > chosen.members().ids().size()) world.hit(Situation.PROMOTION_LEFT_A_STANDBY_OUT);
        for (GroupId id : keptGroups()) {
            SimulatedGroup group = groups.of(id);
            if (chosen.sources().get(id).placed().isPresent())
                world.hit(Situation.PLACED_GROUP_PROMOTED);
            if (groups.directory().current().replicasOf(id).flatMap(ReplicaSet::move).isPresent())
                world.hit(Situation.PROMOTION_ENDED_A_MOVE);
            CommittedHistory old = group.world().history();
            if (old.revisionAt(Math.min(check.cut(id), old.applied()))
                    < old.revisionAt(old.applied())) world.hit(Situation.PROMOTION_LOST_WRITES);
            if (group.memberships().committedMembers().voters().stream().anyMatch(chosen::includes))
                world.hit(Situation.PROMOTION_DURING_A_SWITCHOVER);
        }
    }

    /** Writes at the old site, to the end of the run. */
    private void probeOldSite() {
        for (SimulatedHost host : others) {
            List<GroupId> ids = keptGroups();
            GroupId group = ids.get(random.nextInt(ids.size()));
            boolean hasTimeout =
                    lost.isEmpty()
                            && host.storage().roster().sites().timeoutNanos() > 0
                            && host.storage()
                                            .roster()
                                            .sites()
                                            .members(check.plan().orElseThrow().site())
                                            .size()
                                    > 0;
            host.propose(
                    group,
                    NO_CHANGE,
                    () -> {
                        InvariantViolation.require(
                                !isFenced, "%s takes a write behind its fence", host.id());
                        if (!check.hasBegun()) return;
                        InvariantViolation.require(
                                !hasTimeout,
                                "%s takes a write in %s after the new site has begun",
                                host.id(),
                                group);
                        world.hit(Situation.OLD_SITE_WROTE_BESIDE_THE_NEW);
                    });
            if (hasTimeout && check.hasBegun() && host.isUp())
                world.hit(Situation.OLD_SITE_STOPPED_BY_THE_TIMEOUT);
        }
        world.scheduler().after(PROBE_NANOS, this::probeOldSite);
    }

    private static Optional<KeyValueMachine> state(SimulatedHost host, GroupId group) {
        return host.replica(group).map(SimulatedReplica::state);
    }

    private static List<KeyValueMachine> states(List<SimulatedHost> hosts, GroupId group) {
        return hosts.stream().flatMap(host -> state(host, group).stream()).toList();
    }

    /** Every group takes a write. Then all nodes have the same states, and no open transaction. */
    private void requireService(List<SimulatedHost> hosts) {
        List<GroupId> all = keptGroups();
        for (GroupId group : all) {
            var isDone = new AtomicBoolean();
            waiter.until(
                    "a promoted site that writes in " + group,
                    () -> {
                        if (retries.tryAcquire())
                            hosts.forEach(host -> host.propose(group, PUT, () -> isDone.set(true)));
                        return isDone.get() || hasEnded(hosts, group);
                    });
            waiter.until(
                    "equal states at the promoted site in " + group, () -> areEqual(hosts, group));
        }
        // A node may have restarted meanwhile, and be replaying its log.
        waiter.until(
                "equal states in all groups at once",
                () -> all.stream().allMatch(group -> areEqual(hosts, group)));
        Map<GroupId, SortedMap<GroupId, Long>> checksums = new TreeMap<>();

        for (GroupId group : all)
            states(hosts, group).stream()
                    .findFirst()
                    .ifPresent(its -> checksums.put(group, its.txns().checksums()));
        InvariantViolation.require(
                TxnTable.torn(checksums, _ -> true).isEmpty(),
                "no backup after the promotion would be whole: %s",
                checksums);
    }

    private static boolean hasEnded(List<SimulatedHost> hosts, GroupId group) {
        return hosts.stream().allMatch(host -> host.storage().roster().hasEnded(group));
    }

    private boolean areEqual(List<SimulatedHost> hosts, GroupId group) {
        if (hasEnded(hosts, group)) return true;
        List<KeyValueMachine> states = states(hosts, group);
        Optional<ReplicaSet> placed = hosts.getFirst().storage().roster().replicasOf(group);
        return placed.flatMap(ReplicaSet::move).isEmpty()
                && states.size() == placed.map(set -> set.replicas().size()).orElse(hosts.size())
                && states.stream()
                        .allMatch(its ->
                                its.epoch() == check.epoch()
                                        && its.txns().isIdle()
                                        && its.digest().equals(states.getFirst().digest()));
    }

    /**
     * All nodes see each other again. Those of the old cluster that know a voter learn of the plan.
     */
    private void requireFence(PromotionPlan chosen, List<SimulatedHost> voters) {
        heal(cluster.hosts());
        List<SimulatedHost> old =
                cluster.hosts().stream()
                        .filter(host -> !voters.contains(host) && chosen.names(host.id()))
                        .toList();
        BooleanSupplier areFenced =
                () ->
                        old.stream()
                                .allMatch(host ->
                                        host.storage().promotion().plan().isPresent()
                                                || !knowsAny(host, chosen));
        waiter.until("an old site that is fenced", areFenced);
        isFenced = others.stream().allMatch(host -> host.storage().promotion().plan().isPresent());
        if (isFenced) world.hit(Situation.OLD_SITE_FENCED);
        SimulatedHost restarted = cluster.hosts().get(random.nextInt(cluster.hosts().size()));
        restarted.losePower("power lost after the promotion");
        restarted.start();
    }

    private static boolean knowsAny(SimulatedHost host, PromotionPlan chosen) {
        return host.replica(GroupId.FIRST)
                .map(its -> its.engine().view().members())
                .filter(members ->
                        members.find(host.id()).isPresent()
                                && members.ids().stream().anyMatch(chosen::includes)
                                && host.storage().roster().sites().areSeveral())
                .isPresent();
    }

    /** It replays the log from before the promotion, or gets a snapshot. */
    private void addMember(List<SimulatedHost> members) {
        Optional<SimulatedHost> added = cluster.setUp();
        if (added.isEmpty()) return;
        cutClientsFrom(List.of(added.get()));
        NodeId id = added.get().id();
        var change = new MembershipChange.AddLearners(new TreeMap<>(Map.of(id, "")));
        var ignored =
                new ChangeCallback() {
                    @Override
                    public void done(ReplicaPosition position, Optional<NodeId> leader) {}

                    @Override
                    public void failed(Failure failure) {}
                };
        heal(cluster.hosts());
        waiter.until(
                "a new member at the promoted site",
                () -> {
                    if (retries.tryAcquire())
                        members.forEach(host ->
                                host.ask(GroupId.FIRST, new ReplicaInput.Change(change, ignored)));
                    return state(added.get(), GroupId.FIRST)
                            .flatMap(KeyValueMachine::members)
                            .flatMap(its -> its.find(id))
                            .isPresent();
                });
        members.add(added.get());
        world.hit(Situation.MEMBER_JOINED_AFTER_A_PROMOTION);
    }
}
