package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.command.TxnId;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.LostGroups;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Sites;
import io.quorate.core.state.txn.TxnTable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The reports from the nodes of one site, and the promotion plan derived from them.
 *
 * @param lost as in {@link PromotionRequest}
 */
record Reports(
        String site, Optional<SortedSet<NodeId>> lost, SortedMap<NodeId, NodeReport> byNode) {

    /** The report of the node whose log of group 1 is best. */
    NodeReport newest() {
        return byNode.get(logs(GroupId.FIRST).best(byNode.keySet()));
    }

    /** The report of the voter whose log of group 1 goes on. */
    NodeReport kept() {
        return byNode.get(logs(GroupId.FIRST).best(voters()));
    }

    GroupLogs logs(GroupId group) {
        return new GroupLogs(group, byNode);
    }

    /**
     * The newest assignment of members to sites. A promotion takes a committed one, because the
     * majorities of two uncommitted ones need not intersect. A recovery needs no majority.
     */
    private Sites sites() {
        Optional<Directory> last = lost.flatMap(_ -> newest().directory());
        if (last.isPresent()) return last.get().sites();
        return Collections.max(
                        byNode.values(),
                        Comparator.comparingLong((NodeReport its) -> its.sites().version())
                                .thenComparingLong(its -> its.applied(GroupId.FIRST)))
                .sites();
    }

    /** Whether a node is in the site. A recovery also counts those whose site is not recorded. */
    boolean isInSite(NodeId node) {
        String recorded = sites().of(node);
        return recorded.isEmpty() ? lost.isPresent() : recorded.equals(site);
    }

    /** The members of the site to promote, according to the newest of the nodes' reports. */
    SortedSet<NodeId> electorate() {
        if (byNode.isEmpty()) return new TreeSet<>();
        if (lost.isEmpty()) return sites().members(site);
        var left = new TreeSet<>(newest().members().ids());
        left.removeIf(node -> !isInSite(node) || lost.get().contains(node));
        return left;
    }

    /**
     * Whether a majority of the site has reported. Any two such majorities intersect, because a
     * site changes by one node at a time. A recovery needs all members that are not lost.
     */
    boolean isQuorum() {
        if (byNode.isEmpty() || voters().isEmpty()) return false;
        return lost.isPresent()
                ? byNode.keySet().containsAll(electorate())
                : sites().isMajority(site, byNode.keySet()::contains);
    }

    /** The voters after the promotion: the site's current members that have sent a report. */
    SortedSet<NodeId> voters() {
        SortedSet<NodeId> voters = electorate();
        voters.retainAll(byNode.keySet());
        voters.retainAll(newest().members().ids());
        return voters;
    }

    /** Builds the plan, in which each group continues from the replica with the best log. */
    PromotionPlan plan(long epoch) {
        SortedSet<NodeId> voters = voters();
        NodeReport first = kept();
        SortedMap<GroupId, PromotionPlan.Source> sources = new TreeMap<>();
        Collection<GroupId> groups =
                first.directory()
                        .map(StandbyContext::groupsOf)
                        .orElse(List.copyOf(first.groups().keySet()));
        for (GroupId group : groups) {
            if (!first.placed().containsKey(group) && !isLostOnAllMembers(group, voters))
                sources.put(group, source(group, voters, Optional.empty()));
        }
        first.placed()
                .forEach((group, set) ->
                        set.promoted(voters)
                                .flatMap(left -> source(group, set, left, epoch))
                                .ifPresent(source -> sources.put(group, source)));
        return new PromotionPlan(site, newest().members().promoted(voters, epoch), sources);
    }

    /** Below cluster version 10 no loss can be recorded, so such a group goes on empty. */
    private boolean isLostOnAllMembers(GroupId group, SortedSet<NodeId> voters) {
        return voters.stream().allMatch(voter -> byNode.get(voter).index(group) <= 0)
                && location(group)
                        .filter(it -> !LostGroups.areMostFounders(it, voters))
                        .isPresent();
    }

    /** A group's entry in the directory that goes on; empty below cluster version 10. */
    private Optional<KeyspaceLocation> location(GroupId group) {
        return kept().directory().flatMap(directory -> directory.find(group));
    }

    /** The source of a placed group; empty if none of the replicas that are left has its data. */
    private Optional<PromotionPlan.Source> source(
            GroupId group, ReplicaSet before, ReplicaSet left, long epoch) {
        List<NodeId> open =
                left.replicas().stream()
                        .filter(replica -> cut(replica, group).isPresent())
                        .toList();
        if (open.isEmpty() || areEmptyCopies(group, before, open)) return Optional.empty();
        Members members = before.membersAfterPromotion(left, epoch);
        return Optional.of(source(group, ableToLead(group, open), Optional.of(members)));
    }

    /**
     * Whether the replicas that are left have never received the group's data. If most of its
     * founders are among them, the group has none, and may go on.
     */
    private boolean areEmptyCopies(GroupId group, ReplicaSet before, List<NodeId> open) {
        return open.stream().allMatch(its -> byNode.get(its.node()).index(group) == 0)
                && !location(group)
                        .map(its -> LostGroups.areMostFounders(its, open))
                        .orElseGet(() -> seemMostFounders(before, open));
    }

    /**
     * Whether a placed group without a source keeps most of its founders. They have not all opened
     * the group yet, so it has committed nothing.
     */
    boolean goesOnFromFounders(PromotionPlan plan, GroupId group) {
        Set<GroupId> kept = plan.sources().keySet();
        return location(group)
                .filter(its -> its.placed().isPresent())
                .filter(its -> !LostGroups.isLeftEmpty(its, kept, plan.members()))
                .isPresent();
    }

    /** Reports below cluster version 10 do not name the founders. */
    private static boolean seemMostFounders(ReplicaSet before, List<NodeId> open) {
        // A switchover gives the votes to replicas that began as learners.
        boolean hasSwitched = before.switchovers() > 0 && !before.learners().isEmpty();
        long founders =
                open.stream()
                        .filter(its ->
                                !hasSwitched
                                        && its.replicaNumber() == 0
                                        && before.voters().contains(its))
                        .count();
        return 2 * founders > Math.max(before.copies(), before.voters().size());
    }

    /**
     * The replicas that the others would follow. The directory may still list one that the group's
     * log has removed. Below cluster version 10, a replica that has applied the removal may refuse
     * its messages.
     */
    private List<NodeId> ableToLead(GroupId group, List<NodeId> open) {
        var able = new ArrayList<>(open);
        for (NodeId judge : open) {
            NodeReport report = byNode.get(judge.node());
            if (report.tails().containsKey(group)) continue;
            List<NodeId> removed = report.removed().getOrDefault(group, List.of());
            able.removeIf(replica -> !replica.equals(judge) && removed.contains(replica));
        }
        return able.isEmpty() ? open : able;
    }

    private PromotionPlan.Source source(
            GroupId group, Collection<NodeId> replicas, Optional<Members> placed) {
        NodeId replica = logs(group).best(replicas);
        // No node holds a group that an uncommitted entry creates.
        long index = Math.max(0, byNode.get(replica.node()).index(group));
        return new PromotionPlan.Source(replica, index, placed);
    }

    /** Whether the log that a plan keeps of group 1 has reached cluster version 10. */
    boolean hasTails(PromotionPlan plan) {
        return byNode.get(plan.sources().get(GroupId.FIRST).replica()).directory().isPresent();
    }

    /** The entries that the plan's sources must copy next, at most one range for each group. */
    List<GroupLogs.Transfer> transfers(PromotionPlan plan) {
        List<GroupLogs.Transfer> transfers = new ArrayList<>();
        plan.sources()
                .forEach((group, source) -> {
                    List<NodeId> holders =
                            plan.members().ids().stream()
                                    .map(node -> byNode.get(node).replica(node, group))
                                    .toList();
                    logs(group)
                            .missing(source.replica(), holders, plan.epoch())
                            .ifPresent(transfers::add);
                });
        return transfers;
    }

    /** The placed groups in which a plan does not rest on a majority of the site's replicas. */
    SortedSet<GroupId> withoutMajority(PromotionPlan plan) {
        var groups = new TreeSet<GroupId>();
        newest().placed()
                .forEach((group, set) -> {
                    List<NodeId> here =
                            set.replicas().stream()
                                    .filter(replica -> isInSite(replica.node()))
                                    .toList();
                    long frozen =
                            here.stream()
                                    .filter(replica ->
                                            plan.includes(replica.node())
                                                    && cut(replica, group).isPresent())
                                    .count();
                    if (2 * frozen <= here.size()) groups.add(group);
                });
        return groups;
    }

    /**
     * The groups that a plan may not treat so unless it is forced. For a recovery, these are only
     * the groups that it would lose although another site has replicas of them.
     */
    SortedSet<GroupId> needingForce(PromotionPlan plan) {
        SortedSet<GroupId> groups = withoutMajority(plan);
        if (lost.isPresent())
            groups.removeIf(group ->
                    plan.hasDataOf(group)
                            || newest().placed().get(group).nodes().stream()
                                    .allMatch(this::isInSite));
        return groups;
    }

    /** How many milliseconds of each group's writes this promotion may lose; empty if unknown. */
    SortedMap<GroupId, Optional<Long>> lagMillis(PromotionPlan plan) {
        SortedMap<GroupId, Optional<Long>> lags = new TreeMap<>();
        for (GroupId group : plan.sources().keySet()) {
            Stream<NodeReport.Cut> cuts =
                    plan.membersOf(group).ids().stream()
                            .flatMap(replica -> cut(replica, group).stream());
            lags.put(group, cuts.flatMap(cut -> cut.lagMillis().stream()).min(Long::compare));
        }
        return lags;
    }

    /**
     * For each group, the last revision that survives if a site is promoted by this plan. The plan
     * keeps one node's log for each group. A group is omitted if that node has reported no
     * revision.
     */
    SortedMap<GroupId, Long> lastRevisions(PromotionPlan plan) {
        SortedMap<GroupId, Long> last = new TreeMap<>();
        for (GroupId group : plan.sources().keySet()) {
            NodeReport source = byNode.get(plan.sources().get(group).replica().node());
            if (source != null && source.revisions().containsKey(group))
                last.put(group, source.revisions().get(group));
        }
        return last;
    }

    /** A replica's cut. A node with an older directory may have another replica of the group. */
    private Optional<NodeReport.Cut> cut(NodeId replica, GroupId group) {
        return Optional.ofNullable(byNode.get(replica.node()))
                .filter(report -> report.replica(replica.node(), group).equals(replica))
                .map(report -> report.groups().get(group));
    }

    /**
     * The groups in which a promotion plan would tear a cross-group transaction. A transaction is
     * torn if some groups keep its writes and others lose them. An open transaction with a commit
     * decision is assumed to finish in every group that has prepared it. Other open transactions
     * are assumed to abort.
     *
     * @param hasEnded whether a group was deleted
     */
    SortedSet<GroupId> torn(PromotionPlan plan, Predicate<GroupId> hasEnded) {
        SortedMap<GroupId, NodeReport.Cut> cuts = new TreeMap<>();
        for (GroupId group : plan.sources().keySet())
            cut(plan.sources().get(group).replica(), group).ifPresent(its -> cuts.put(group, its));
        Set<TxnId> committed = new TreeSet<>();
        cuts.values().forEach(cut -> committed.addAll(cut.committed()));
        SortedMap<GroupId, SortedMap<GroupId, Long>> sums = new TreeMap<>();
        cuts.forEach((group, cut) -> sums.put(group, checksumsInTheEnd(cut, committed)));
        return TxnTable.torn(sums, hasEnded);
    }

    private static SortedMap<GroupId, Long> checksumsInTheEnd(
            NodeReport.Cut cut, Set<TxnId> committed) {
        SortedMap<GroupId, Long> sums = new TreeMap<>(cut.checksums());
        for (NodeReport.Prepared part : cut.prepared()) {
            if (committed.contains(part.id()))
                part.writers().forEach(other -> sums.merge(other, part.hash(), Long::sum));
        }
        return sums;
    }
}
