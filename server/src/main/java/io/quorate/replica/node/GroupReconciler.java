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
import io.quorate.core.placement.Sites;
import io.quorate.core.placement.Zones;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.txn.TxnDriver;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reconciles a node's groups with group 1. It makes the node host what the directory names, makes
 * the groups that the node leads follow the cluster's members, and balances their leaders. It keeps
 * no plan: each run compares the actual state with the desired one, so any node continues another's
 * work.
 */
public final class GroupReconciler {

    /** The least time between two reconciliations. */
    private static final long RECONCILE_NANOS = 100_000_000;

    /** The node. It opens and closes replicas. */
    public interface Host {

        /**
         * Stores a directory durably, and then hosts its groups and rings and no others. This may
         * take a while.
         *
         * @param epoch that of group 1, with which new groups begin
         */
        void follow(Directory directory, long epoch);

        /** The zones that this node and its peers have announced; empty for one that has none. */
        Map<NodeId, String> announcedZones();
    }

    /** A directory, with the index and the epoch of group 1 at which it was seen. */
    private record Seen(Directory directory, long index, long epoch) {}

    private final GroupScheduler scheduler;
    private final Host host;
    private final LeaderBalancer balancer;
    private final RingReconciler rings;
    private final TxnDriver txns = new TxnDriver(new TxnHost());
    private final NodeId self;

    /**
     * The newest first, because it has the fewest clients that a leadership transfer would disturb.
     */
    private final SortedMap<GroupId, ManagedGroup> groups =
            new TreeMap<>(Comparator.reverseOrder());

    private Directory directory;
    private Optional<Seen> unfollowed = Optional.empty();

    /** The version of the accounts that all groups were told. */
    private long rightsVersion;

    private long nextReconcileNanos = Long.MIN_VALUE;

    /**
     * @param stored the directory that the host has stored last
     */
    public GroupReconciler(NodeId self, Directory stored, GroupScheduler scheduler, Host host) {
        this.self = self;
        this.directory = stored;
        this.scheduler = scheduler;
        this.host = host;
        this.rings = new RingReconciler(scheduler, this::first, this::directory, this::zones);
        this.balancer = new LeaderBalancer(self);
        scheduler.alsoCount(txns::callers);
    }

    /** Manages a consensus group from now on. Group 1 comes before the first reconciliation. */
    public void register(GroupId group, Engine engine, KeyValueMachine state) {
        groups.put(group, new ManagedGroup(group, engine, state, scheduler));
        txns.register(group, engine.view(), state);
        rightsVersion = 0;
    }

    /** The reconciler of the rings. */
    public RingReconciler rings() {
        return rings;
    }

    /** Stops managing a group that was unregistered. */
    public void unregister(GroupId group) {
        groups.remove(group);
        txns.unregister(group);
    }

    /** The driver of transactions across groups. */
    public TxnDriver txns() {
        return txns;
    }

    /**
     * The newest directory that this node has seen. After a restart, group 1 replays older ones. To
     * follow them would bring ended groups back, without their votes.
     */
    public Directory directory() {
        Directory applied = first().state.directory();
        return applied.version() > directory.version() ? applied : directory;
    }

    /** The members' zones, as far as this node knows them. The directory may not have them yet. */
    public Zones zones() {
        Members cluster = first().engine.view().members();
        return first().state.directory().zones().updated(cluster.ids(), host.announcedZones());
    }

    private ManagedGroup first() {
        return groups.get(GroupId.FIRST);
    }

    /** Does what is due. The loop calls this after each pass, and several times a second. */
    public void reconcile(long nowNanos) {
        followDirectory();
        followRights();
        scheduler.passAt(txns.run(nowNanos));
        if (nowNanos < nextReconcileNanos) return;
        nextReconcileNanos = nowNanos + RECONCILE_NANOS;
        if (first().isIdleLeader()) recordZones();
        if (directory.locations().isEmpty()) return;
        rings.reconcile();
        Members cluster = first().state.members().orElse(Members.NONE);
        if (first().isIdleLeader()) freeNames();
        for (KeyspaceLocation location : first().state.directory().locations()) {
            ManagedGroup managed = groups.get(location.group());
            if (managed != null && managed.isIdleLeader()) managed.syncMembers(cluster);
            if (managed != null && managed.isIdleLeader()) upgradeVersion(managed);
        }
        transferIfIsolated(nowNanos);
        var voters = new TreeSet<>(first().engine.view().members().nextVoters());
        voters.retainAll(scheduler.connected());
        voters.removeIf(voter -> !first().mayLead(voter) || !seesTransactions(voter));
        if (!seesTransactions(self)) transferGroupsWithTxns(voters);
        balancer.rebalance(groups.values(), voters);
        groups.values().forEach(ManagedGroup::reconcileEnds);
    }

    /**
     * A promotion drops the entries that a restart would not find committed. So with sites, a node
     * acts on a directory only when a restart would.
     */
    private void followDirectory() {
        while (directory().version() != directory.version()) {
            KeyValueMachine state = first().state;
            Seen next =
                    unfollowed.orElseGet(
                            () -> new Seen(directory(), state.applied().index(), state.epoch()));
            boolean waits =
                    !next.directory.sites().equals(Sites.NONE)
                            && scheduler.durableCommit(GroupId.FIRST) < next.index;
            unfollowed = waits ? Optional.of(next) : Optional.empty();
            if (waits) return;
            directory = next.directory;
            host.follow(directory, next.epoch);
        }
    }

    /** A leader takes the steps of transactions by its own node's replicas of the other groups. */
    private boolean seesTransactions(NodeId member) {
        return groups.values().stream()
                .allMatch(managed -> !managed.state.txns().wasUsed() || managed.mayLead(member));
    }

    private void transferGroupsWithTxns(Set<NodeId> successors) {
        for (ManagedGroup managed : groups.values()) {
            if (managed.isIdleLeader() && managed.state.txns().wasUsed())
                managed.nextTransferee(first().engine.view().members(), successors)
                        .ifPresent(managed::transferLeadership);
        }
    }

    private void followRights() {
        Accounts accounts = first().state.accounts();
        if (accounts.version() == rightsVersion) return;
        rightsVersion = accounts.version();
        groups.values().forEach(managed -> managed.followRights(accounts));
    }

    /** Group 1 does not wait for a node that it has removed, but this group may still have it. */
    private void upgradeVersion(ManagedGroup managed) {
        int version = first().state.clusterVersion();
        if (managed.state.clusterVersion() < version
                && scheduler.allSupport(managed.engine.view().members().ids(), version))
            managed.propose(new Command.RaiseVersion(version));
    }

    private void recordZones() {
        KeyValueMachine state = first().state;
        if (state.clusterVersion() < ClusterVersion.WITH_GROUPS) return;
        Zones zones = zones();
        if (!zones.equals(state.directory().zones())) first().propose(new Command.SetZones(zones));
    }

    /** A keyspace ends in its own log first, so no write there succeeds after its name is free. */
    private void freeNames() {
        for (KeyspaceLocation location : first().state.directory().locations()) {
            ManagedGroup managed = groups.get(location.group());
            int keyspace = location.keyspace().id();
            if (managed != null && managed.state.keyspaces().isDeleted(keyspace)) {
                first().propose(new Command.DeleteKeyspace(keyspace));
            }
        }
    }

    /**
     * A removed node may never learn of its removal, and then its groups would never follow. So a
     * node transfers their leadership when it has lost contact with group 1. Open transactions may
     * wait for any group that it has lost contact with.
     */
    private void transferIfIsolated(long nowNanos) {
        EngineView cluster = first().engine.view();
        List<ManagedGroup> lost =
                groups.values().stream()
                        .filter(managed -> managed.leaderTimesOut(nowNanos))
                        .toList();
        boolean isIsolated = lost.contains(first()) || cluster.role() == EngineStatus.Role.OUTSIDER;
        for (ManagedGroup managed : groups.values()) {
            boolean isStuck = !lost.isEmpty() && !managed.state.txns().isIdle();
            if (managed.isIdleLeader() && (isIsolated || isStuck))
                managed.nextTransferee(cluster.members(), scheduler.connected())
                        .ifPresent(managed::transferLeadership);
        }
    }

    private final class TxnHost implements TxnDriver.Host {

        @Override
        public long nowNanos() {
            return scheduler.nowNanos();
        }

        @Override
        public void post(GroupId group, ReplicaInput input) {
            scheduler.post(group, input);
        }

        @Override
        public boolean isStateTrusted(GroupId group) {
            return scheduler.isStateTrusted(group);
        }

        @Override
        public boolean hasEnded(GroupId group) {
            return directory().hasEnded(group);
        }
    }
}
