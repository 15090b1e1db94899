package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.access.Accounts;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Sites;
import io.quorate.core.placement.Zones;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.placement.PlacementHost;
import io.quorate.replica.placement.PlacementMessage;
import io.quorate.replica.txn.TxnDriver;
import io.quorate.replica.txn.TxnUpdate;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/**
 * Reconciles a node's groups with group 1, which holds the cluster's metadata. It makes the node
 * host the groups in the keyspace directory, aligns the membership of the groups that the node
 * leads with the cluster's, and balances their leaders. It keeps no plan: each run compares the
 * actual state with the desired one, so any node can continue another's work.
 */
public final class GroupReconciler {

    /** The least time between two reconciliations. */
    private static final long RECONCILE_NANOS = 100_000_000;

    /**
     * A copy of the keyspace directory (the routing table), as read from group 1. The index and the
     * epoch (restore count) are group 1's applied index and epoch at that moment.
     */
    private record Seen(Directory directory, long index, long epoch) {}

    private final GroupScheduler scheduler;
    private final ObjLongConsumer<Directory> follow;
    private final Supplier<Map<NodeId, String>> announcedZones;
    private final LeaderBalancer balancer;
    private final RingReconciler rings;
    private final PlacementReconciler placement;
    private final PlacementHost host;
    private final TxnDriver txns;
    private final NodeId self;

    /** The groups, newest first. Moving the newest groups' leaders disturbs the fewest clients. */
    private final SortedMap<GroupId, ManagedGroup> groups =
            new TreeMap<>(Comparator.reverseOrder());

    private Directory directory;
    private Optional<Seen> unfollowed = Optional.empty();

    /** The version of the users and roles that was last passed to all groups. */
    private long rightsVersion;

    private long nextReconcileNanos = Long.MIN_VALUE;

    /**
     * @param stored the keyspace directory (the routing table) as this node last saved it to disk
     * @param follow persists a directory, and then starts and stops replicas to match it exactly,
     *     which may take a while. It also gets group 1's epoch, in which a new group starts
     * @param announcedZones the zones of this node and its peers; empty for a node without one
     */
    public GroupReconciler(
            NodeId self,
            Directory stored,
            GroupScheduler scheduler,
            ObjLongConsumer<Directory> follow,
            Supplier<Map<NodeId, String>> announcedZones,
            PlacementHost host) {
        this.self = self;
        this.directory = stored;
        this.scheduler = scheduler;
        this.follow = follow;
        this.announcedZones = announcedZones;
        this.rings = new RingReconciler(self, scheduler, this);
        this.balancer = new LeaderBalancer(self);
        this.host = host;
        this.placement = new PlacementReconciler(self, scheduler, this, groups, host);
        this.txns =
                new TxnDriver(
                        scheduler::nowNanos,
                        (group, input) -> scheduler.post(scheduler.logOf(group), input),
                        group -> directory().hasEnded(group),
                        new GroupLocator(self, this, groups, host));
        scheduler.alsoCount(txns::callers);
    }

    /**
     * Starts managing a consensus group whose replica the scheduler already has. Group 1 must be
     * registered before the first reconciliation runs.
     */
    public void register(GroupId group, Engine engine, KeyValueMachine state) {
        var managed = new ManagedGroup(group, engine, state, scheduler);
        groups.put(group, managed);
        txns.register(group, engine.view(), state, managed.replica::isStateTrusted);
        rightsVersion = 0;
    }

    public RingReconciler rings() {
        return rings;
    }

    public PlacementReconciler placement() {
        return placement;
    }

    /**
     * Wraps the mailboxes that receive peer messages, to handle those that are for no replica.
     *
     * @param outbox sends refusals for rings that are not registered on this node
     */
    public Mailboxes intercept(Mailboxes replicas, Outbox outbox) {
        Mailboxes others = rings.intercept(replicas, outbox);
        return new Mailboxes() {
            @Override
            public void post(GroupId group, ReplicaInput input) {
                if (input instanceof ReplicaInput.FromPeer(NodeId from, PlacementMessage message)) {
                    placement.receive(group, from, message);
                    host.requestPass();
                } else if (input instanceof ReplicaInput.FromPeer(NodeId from, TxnUpdate update)) {
                    txns.receive(group, from, update);
                    host.requestPass();
                } else {
                    others.post(group, input);
                }
            }

            @Override
            public void postAll(ReplicaInput input) {
                others.postAll(input);
            }
        };
    }

    public void unregister(GroupId group) {
        groups.remove(group);
        txns.unregister(group);
    }

    public TxnDriver txns() {
        return txns;
    }

    /**
     * The newest version of the keyspace directory that this node has seen. Older versions, which
     * group 1 replays after a restart, are ignored. They would recreate deleted groups, which is
     * unsafe because this node has forgotten its Raft votes in those groups.
     */
    public Directory directory() {
        Directory applied = first().state.directory();
        return applied.version() > directory.version() ? applied : directory;
    }

    /** The members' zones, as far as this node knows them. The directory may not have them yet. */
    public Zones zones() {
        Members cluster = first().engine.view().members();
        return first().state.directory().zones().updated(cluster.ids(), announcedZones.get());
    }

    Optional<ManagedGroup> find(GroupId group) {
        return Optional.ofNullable(groups.get(group));
    }

    ManagedGroup first() {
        return groups.get(GroupId.FIRST);
    }

    /**
     * Runs the reconciliation steps that are due. The event loop calls this after each scheduler
     * pass, and several times a second.
     */
    public void reconcile(long nowNanos) {
        followDirectory();
        followRights();
        scheduler.passAt(txns.run(nowNanos));
        if (nowNanos < nextReconcileNanos) return;
        nextReconcileNanos = nowNanos + RECONCILE_NANOS;
        if (first().isIdleLeader()) recordZones();
        placement.reconcile(nowNanos);
        if (directory.locations().isEmpty()) return;
        rings.reconcile();
        Members cluster = first().state.members().orElse(Members.NONE);
        if (first().isIdleLeader()) recordRevisions();
        if (first().isIdleLeader()) freeNames();
        for (KeyspaceLocation location : first().state.directory().locations()) {
            ManagedGroup managed = groups.get(location.group());
            if (managed != null && managed.isIdleLeader()) syncMembers(managed, cluster);
            if (managed != null && managed.isIdleLeader()) upgradeVersion(managed);
            if (managed != null && managed.isIdleLeader()) deleteIfAsked(managed);
        }
        transferIfIsolated(nowNanos);
        var voters = new TreeSet<>(first().engine.view().members().nextVoters());
        voters.retainAll(scheduler.connected());
        voters.removeIf(voter -> !first().mayLead(voter) || !seesTransactions(voter));
        if (!seesTransactions(self)) transferGroupsWithTxns(voters);
        balancer.rebalance(onAllMembers(), voters);
        groups.values().forEach(ManagedGroup::reconcileEnds);
    }

    private void syncMembers(ManagedGroup managed, Members cluster) {
        // After a promotion, this node's group 1 may still show the directory from before it.
        if (managed.engine.view().members().epoch() > first().state.epoch()) return;
        Optional<ReplicaSet> placed = directory().replicasOf(managed.group);
        if (placed.isEmpty()) managed.syncMembers(cluster);
        else if (managed.mustHandOver(placed.get()))
            managed.transferToAny(cluster, scheduler.connected());
        else managed.syncReplicas(placed.get());
    }

    /** This node's groups, without the placed ones. */
    private List<ManagedGroup> onAllMembers() {
        List<ManagedGroup> all = new ArrayList<>(groups.values());
        if (directory().hasPlacedGroups())
            all.removeIf(managed -> directory().replicasOf(managed.group).isPresent());
        return all;
    }

    /**
     * Opens and closes this node's replicas to match each new version of the keyspace directory. If
     * the cluster has sites or placed groups, it first waits until the commit index on disk reaches
     * the log entry that changed the directory. Until then, a promotion could still roll that entry
     * back.
     */
    private void followDirectory() {
        while (directory().version() != directory.version()) {
            KeyValueMachine state = first().state;
            Seen next =
                    unfollowed.orElseGet(
                            () -> new Seen(directory(), state.applied().index(), state.epoch()));
            boolean waits =
                    (!next.directory.sites().equals(Sites.NONE) || next.directory.usesPlacement())
                            && first().replica.durableCommit() < next.index;
            unfollowed = waits ? Optional.of(next) : Optional.empty();
            if (waits) return;
            directory = next.directory;
            follow.accept(directory, next.epoch);
        }
    }

    /**
     * Whether a member is healthy in all groups that use cross-group transactions. Only such a
     * member should lead any of them, because in two-phase commit a group's leader reads the other
     * groups' state from the replicas on its own node. Placed groups send it views instead.
     */
    private boolean seesTransactions(NodeId member) {
        return onAllMembers().stream()
                .allMatch(managed -> !managed.state.txns().wasUsed() || managed.mayLead(member));
    }

    private void transferGroupsWithTxns(Set<NodeId> successors) {
        for (ManagedGroup managed : onAllMembers()) {
            if (managed.isIdleLeader() && managed.state.txns().wasUsed())
                managed.transferToAny(first().engine.view().members(), successors);
        }
    }

    private void followRights() {
        Accounts accounts = first().state.accounts();
        if (accounts.version() == rightsVersion) return;
        rightsVersion = accounts.version();
        groups.values().forEach(managed -> managed.followRights(accounts));
    }

    /**
     * Raises a group's cluster version to that of group 1, if all its members support it. The check
     * is needed because the group may still contain a node of an older release that group 1 has
     * already removed.
     */
    private void upgradeVersion(ManagedGroup managed) {
        int version = first().state.clusterVersion();
        if (managed.state.clusterVersion() < version
                && scheduler.allSupport(
                        NodeId.nodesOf(managed.engine.view().members().ids()), version))
            managed.propose(new Command.RaiseVersion(version));
    }

    /** Deletes a partition's keys, once group 1 has logged the deletion of its keyspace. */
    private void deleteIfAsked(ManagedGroup managed) {
        directory
                .find(managed.group)
                .filter(KeyspaceLocation::isDeleting)
                .map(its -> its.keyspace().id())
                .filter(managed.state.keyspaces()::isLive)
                .ifPresent(id -> managed.propose(new Command.DeleteKeyspace(id)));
    }

    private void recordZones() {
        KeyValueMachine state = first().state;
        if (state.clusterVersion() < ClusterVersion.WITH_GROUPS) return;
        Zones zones = zones();
        if (!zones.equals(state.directory().zones())) first().propose(new Command.SetZones(zones));
    }

    /**
     * Keeps the high-water marks ahead of the groups. While a record is in flight this node is no
     * idle leader, so it frees no name before that name's last revision is recorded.
     */
    private void recordRevisions() {
        for (KeyspaceLocation location : first().state.directory().locations()) {
            ManagedGroup managed = groups.get(location.group());
            long reported =
                    location.placed()
                            .flatMap(set -> placement.reports().lastLeader(location.group(), set))
                            .flatMap(leader -> leader.report().contents())
                            .map(PlacementMessage.Contents::revision)
                            .orElse(0L);
            long revision = Math.max(reported, managed == null ? 0 : managed.state.revision());
            String name = location.keyspace().name();
            if (first().state.revisionMarks().lags(name, revision))
                first().propose(new Command.RecordRevision(name, revision));
        }
    }

    /**
     * Removes a keyspace from the directory, which frees its name, once the keyspace's own group
     * has deleted it. Because of this order, no write to the old keyspace succeeds after the name
     * is free. {@link PlacementReconciler} does this for partitions.
     */
    private void freeNames() {
        for (KeyspaceLocation location : first().state.directory().locations()) {
            if (location.partition().isPresent()) continue;
            ManagedGroup managed = groups.get(location.group());
            int keyspace = location.keyspace().id();
            if (managed != null && managed.state.keyspaces().isDeleted(keyspace)) {
                first().propose(new Command.DeleteKeyspace(keyspace));
            }
        }
    }

    /**
     * Gives up this node's leaderships if it has lost contact with group 1. The node may have been
     * removed without knowing it. The groups that it leads would then never adopt the new
     * membership. A placed group goes only to a node that has that contact.
     *
     * <p>If the node has lost contact with any other group, it gives up leading the groups that
     * have open transactions. Those transactions may be waiting for the unreachable group.
     */
    private void transferIfIsolated(long nowNanos) {
        EngineView cluster = first().engine.view();
        List<ManagedGroup> common = onAllMembers();
        List<ManagedGroup> lost =
                common.stream().filter(it -> it.leaderTimesOut(nowNanos)).toList();
        boolean isIsolated = lost.contains(first()) || cluster.role() == EngineStatus.Role.OUTSIDER;
        if (lost.isEmpty() && !isIsolated) return;
        for (ManagedGroup managed : groups.values()) {
            if (!managed.isIdleLeader()) continue;
            boolean isStuck = !lost.isEmpty() && !managed.state.txns().isIdle();
            if (!common.contains(managed)) {
                if (isIsolated)
                    managed.transferToAny(cluster.members(), placement.inContactWithFirstGroup());
            } else if (isIsolated || isStuck) {
                managed.transferToAny(cluster.members(), scheduler.connected());
            }
        }
    }
}
