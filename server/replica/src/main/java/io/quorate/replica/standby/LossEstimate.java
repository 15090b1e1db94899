package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.command.KeyspaceLoss.Extent;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** Works out what a plan gives up of each keyspace, and which members outside it have more. */
final class LossEstimate {

    private final Reports reports;
    private final PromotionPlan plan;
    private final Directory directory;
    private final SortedSet<GroupId> withoutMajority;
    private final SortedSet<GroupId> torn;
    private final SortedMap<GroupId, Long> lastRevisions;
    private final SortedMap<GroupId, PromotionRequest.Surplus> surpluses = new TreeMap<>();

    /**
     * @param directory the directory from which the plan goes on
     * @param outsiders the reports of members that the plan may leave out
     */
    LossEstimate(
            Reports reports,
            PromotionPlan plan,
            Directory directory,
            SortedMap<NodeId, NodeReport> outsiders) {
        this.reports = reports;
        this.plan = plan;
        this.directory = directory;
        withoutMajority = reports.withoutMajority(plan);
        torn = reports.torn(plan, group -> group.compareTo(directory.last()) <= 0);
        lastRevisions = reports.lastRevisions(plan);
        outsiders.forEach((node, report) -> {
            if (!plan.includes(node)) compare(node, report);
        });
    }

    /** A group that keeps its majority may still take writes, so its reports are not compared. */
    private void compare(NodeId node, NodeReport report) {
        for (GroupId group : StandbyContext.groupsOf(directory)) {
            if (extent(group) == Extent.NONE) continue;
            PromotionPlan.Source source = plan.sources().get(group);
            if (source != null && !reports.byNode().containsKey(source.replica().node())) continue;
            long changes =
                    source == null
                            ? report.revisions().getOrDefault(group, 0L)
                            : reports.logs(group).changesBeyond(source.replica(), report);
            if (changes <= discarded(group)) continue;
            String site = report.sites().of(node);
            surpluses.put(group, new PromotionRequest.Surplus(name(group), node, site, changes));
        }
    }

    private long discarded(GroupId group) {
        return surpluses.containsKey(group) ? surpluses.get(group).changes() : 0;
    }

    /** For each keyspace, the member outside the plan that is furthest ahead of it. */
    List<PromotionRequest.Surplus> surpluses() {
        return List.copyOf(surpluses.values());
    }

    /** The keyspaces that may lose anything. */
    List<KeyspaceLoss> losses() {
        List<KeyspaceLoss> losses = new ArrayList<>();
        withoutMajority.forEach(group -> losses.add(lossOf(group, extent(group))));
        losses.add(lossOf(GroupId.FIRST, extent(GroupId.FIRST)));
        for (KeyspaceLocation location : directory.locations()) {
            GroupId group = location.group();
            if (withoutMajority.contains(group) || location.isLost()) continue;
            losses.add(lossOf(group, location.ring().isEmpty() ? extent(group) : ofRing(location)));
        }
        losses.removeIf(loss -> loss.extent() == Extent.NONE && !loss.isTorn());
        return List.copyOf(losses);
    }

    private KeyspaceLoss lossOf(GroupId group, Extent extent) {
        Optional<Long> last =
                Optional.ofNullable(lastRevisions.get(group)).filter(_ -> extent != Extent.LOST);
        return new KeyspaceLoss(name(group), extent, last, torn.contains(group), discarded(group));
    }

    private Extent extent(GroupId group) {
        if (!plan.sources().containsKey(group))
            return reports.goesOnFromFounders(plan, group) ? Extent.NONE : Extent.LOST;
        if (withoutMajority.contains(group))
            return plan.hasDataOf(group) ? Extent.MINORITY : Extent.LOST;
        Extent extent = extentOfLog(group);
        // Only below cluster version 10 may a group that had writes go on from empty replicas.
        boolean goesOnEmpty =
                !plan.hasDataOf(group)
                        && directory.replicasOf(group).isEmpty()
                        && reports.kept().directory().isEmpty();
        return extent != Extent.NONE && goesOnEmpty ? Extent.LOST : extent;
    }

    /** How much of its end the log that goes on may lack. */
    private Extent extentOfLog(GroupId group) {
        if (reports.lost().isEmpty()) return Extent.LAG;
        SortedSet<NodeId> voters = reports.newest().members().voters();
        boolean isMinority =
                directory.replicasOf(group).isEmpty() && 2 * countLost(voters) >= voters.size();
        return isMinority || losesWriteQuorum(group) ? Extent.MINORITY : Extent.NONE;
    }

    /** A group's own voters may differ from the directory's, and its write quorum may be small. */
    private boolean losesWriteQuorum(GroupId group) {
        return Optional.ofNullable(plan.sources().get(group))
                .map(source -> reports.byNode().get(source.replica().node()))
                .map(report -> report.tails().get(group))
                .filter(tail -> tail.hasWriteQuorumOutside(plan.members().ids()))
                .isPresent();
    }

    private Extent ofRing(KeyspaceLocation location) {
        if (location.isEmptiedWithAllBut(plan.members().ids(), reports.hasTails(plan)))
            return Extent.EMPTIED;
        var ring = location.ring().orElseThrow();
        return reports.lost().isPresent() && countLost(ring.replicas()) >= ring.settings().w()
                ? Extent.MINORITY
                : Extent.NONE;
    }

    private long countLost(Collection<NodeId> nodes) {
        return nodes.stream().filter(node -> !plan.includes(node)).count();
    }

    private String name(GroupId group) {
        return StandbyStatus.keyspaceOf(directory, group);
    }
}
