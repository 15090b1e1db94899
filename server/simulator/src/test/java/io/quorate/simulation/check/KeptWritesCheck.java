package io.quorate.simulation.check;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogTail;
import io.quorate.replica.standby.PromotionPlan;
import io.quorate.replica.standby.StandbyStatus;
import io.quorate.simulation.model.CommittedHistory;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.Situation;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that a recovery or a promotion keeps all that a reachable disk has. A committed entry
 * stays if the disks that go on hold it durably, with all entries before it. A keyspace that loses
 * more is named in the plan. What the disks hold is taken from the engines' invariants, not from
 * reports.
 */
final class KeptWritesCheck {

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;

    /** The uncommitted entries of each frozen node, by group. */
    private final Map<NodeId, Map<GroupId, LogTail>> tails = new TreeMap<>();

    /** The cluster version that each frozen node had applied. */
    private final Map<NodeId, Integer> versions = new TreeMap<>();

    /** For each group, the last entry that must stay. */
    private final Map<GroupId, Long> required = new TreeMap<>();

    KeptWritesCheck(SimulatedGroups groups, SimulatedCluster cluster) {
        this.groups = groups;
        this.cluster = cluster;
    }

    /** A node has stored a promise or a vote, and may be down when the plan is chosen. */
    void frozen(SimulatedHost host) {
        Map<GroupId, LogTail> own = tails.computeIfAbsent(host.id(), _ -> new TreeMap<>());
        for (SimulatedGroup group : groups.all())
            host.replica(group.id())
                    .ifPresent(its -> own.put(group.id(), its.engine().view().tail()));
        host.replica(GroupId.FIRST)
                .ifPresent(its -> versions.putIfAbsent(host.id(), its.state().clusterVersion()));
    }

    /** Whether all nodes of a plan had applied the version that keeps tails and records losses. */
    boolean isOfVersion10(PromotionPlan plan) {
        return plan.members().ids().stream()
                .allMatch(id -> versions.getOrDefault(id, 0) >= ClusterVersion.WITH_SAFE_RECOVERY);
    }

    void chosen(PromotionPlan plan) {
        if (!isOfVersion10(plan)) return;
        for (SimulatedGroup group : groups.locations()) check(plan, group);
        check(plan, groups.first());
    }

    private void check(PromotionPlan plan, SimulatedGroup group) {
        PromotionPlan.Source source = plan.sources().get(group.id());
        if (source == null) return;
        List<SimulatedHost> holders =
                plan.membersOf(group.id()).ids().stream()
                        .filter(id -> !group.memberships().committedMembers().isRemoved(id))
                        .filter(id -> replica(id, group).isPresent())
                        .map(id -> cluster.host(id.node()))
                        .toList();
        CommittedHistory old = group.world().history();
        long held = 0;
        while (held < old.applied() && isHeld(group, holders, held + 1)) held++;
        held = Math.min(held, firstContested(plan, group) - 1);
        InvariantViolation.require(
                source.index() >= held,
                "%s goes on from %s, and the disks that are left hold its entries up to %d",
                group.id(),
                source,
                held);
        required.put(group.id(), held);
        if (old.revisionAt(held) > old.revisionAt(Math.min(held, known(group, holders))))
            group.world().hit(Situation.RECOVERY_KEPT_A_TAIL);
        if (old.revisionAt(Math.min(source.index(), old.applied())) < old.revisionAt(old.applied()))
            requireNamed(plan, group.id());
    }

    private Optional<SimulatedReplica> replica(NodeId id, SimulatedGroup group) {
        return cluster.host(id.node()).replica(group.id()).filter(its -> its.id().equals(id));
    }

    private static boolean isHeld(SimulatedGroup group, List<SimulatedHost> holders, long index) {
        return holders.stream()
                .anyMatch(host -> group.world().invariants().holdsEntry(host.index(), index));
    }

    private static long known(SimulatedGroup group, List<SimulatedHost> holders) {
        return holders.stream()
                .flatMap(host -> host.replica(group.id()).stream())
                .mapToLong(its -> its.engine().view().commitIndex())
                .max()
                .orElse(0);
    }

    /**
     * The first index at which a node holds another entry than the committed one, and has accepted
     * entries of a later round than that one's. No survivor can tell which of the two was committed
     * (Figure 8 of the Raft paper).
     */
    private long firstContested(PromotionPlan plan, SimulatedGroup group) {
        CommittedHistory old = group.world().history();
        long first = Long.MAX_VALUE;
        for (NodeId node : plan.members().ids()) {
            LogTail tail = tails.get(node).get(group.id());
            if (tail == null) continue;
            long round = tail.entries().stream().mapToLong(LogTail.Accepted::round).max().orElse(0);
            for (LogTail.Accepted accepted : tail.entries()) {
                long committed = old.termAt(accepted.entry().index());
                if (accepted.entry().term() != committed && round > committed)
                    first = Math.min(first, accepted.entry().index());
            }
        }
        return first;
    }

    private void requireNamed(PromotionPlan plan, GroupId group) {
        String name = StandbyStatus.keyspaceOf(groups.directory().current(), group);
        InvariantViolation.require(
                plan.losses().stream()
                        .anyMatch(loss ->
                                loss.keyspace().equals(name)
                                        && loss.extent() != KeyspaceLoss.Extent.NONE),
                "%s loses writes, and the plan names only %s",
                name,
                plan.losses());
    }

    /** A node of the new history applies an entry. */
    void applies(GroupId group, Entry entry) {
        if (entry.index() > required.getOrDefault(group, 0L)) return;
        InvariantViolation.require(
                entry.term() == groups.of(group).world().history().termAt(entry.index()),
                "%s goes on with %s, although a disk that is left holds the committed entry",
                group,
                entry.id());
    }
}
