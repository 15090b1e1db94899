package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.command.TxnId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.txn.TxnTable;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The reports from the nodes of one site, and the promotion plan derived from them. */
record Reports(String site, SortedMap<NodeId, NodeReport> byNode) {

    /**
     * The report of the node with the highest applied index in the metadata group. That group's log
     * assigns members to sites, so this report has the newest assignments.
     */
    private NodeReport newest() {
        return byNode.get(longest(GroupId.FIRST, byNode.keySet()));
    }

    private NodeId longest(GroupId group, Collection<NodeId> nodes) {
        return Collections.max(
                nodes, Comparator.comparingLong(node -> byNode.get(node).index(group)));
    }

    /** The members of the site to promote, according to the newest of the nodes' reports. */
    SortedSet<NodeId> electorate() {
        return byNode.isEmpty() ? new TreeSet<>() : newest().sites().members(site);
    }

    /**
     * Whether a majority of the site has reported. Any two such majorities intersect, because a
     * site changes by one node at a time.
     */
    boolean isQuorum() {
        return !byNode.isEmpty()
                && newest().sites().isMajority(site, byNode::containsKey)
                && !voters().isEmpty();
    }

    /** The voters after the promotion: the site's current members that have sent a report. */
    SortedSet<NodeId> voters() {
        SortedSet<NodeId> voters = electorate();
        voters.retainAll(byNode.keySet());
        voters.retainAll(newest().members().ids());
        return voters;
    }

    /** Builds the plan, in which each group continues from the voter with the longest log. */
    PromotionPlan plan(long epoch) {
        SortedSet<NodeId> voters = voters();
        NodeReport first = byNode.get(longest(GroupId.FIRST, voters));
        SortedMap<GroupId, PromotionPlan.Source> sources = new TreeMap<>();
        for (GroupId group : first.groups().keySet()) {
            NodeId node = longest(group, voters);
            sources.put(group, new PromotionPlan.Source(node, byNode.get(node).index(group)));
        }
        return new PromotionPlan(site, newest().members().promoted(voters, epoch), sources);
    }

    /** How many milliseconds of each group's writes this promotion may lose; empty if unknown. */
    SortedMap<GroupId, Optional<Long>> lagMillis(PromotionPlan plan) {
        SortedMap<GroupId, Optional<Long>> lags = new TreeMap<>();
        for (GroupId group : plan.sources().keySet()) {
            Stream<NodeReport.Cut> cuts =
                    plan.members().ids().stream().flatMap(node -> cut(node, group).stream());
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
            NodeReport source = byNode.get(plan.sources().get(group).node());
            if (source != null && source.revisions().containsKey(group))
                last.put(group, source.revisions().get(group));
        }
        return last;
    }

    private Optional<NodeReport.Cut> cut(NodeId node, GroupId group) {
        return Optional.ofNullable(byNode.get(node)).map(report -> report.groups().get(group));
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
            cut(plan.sources().get(group).node(), group).ifPresent(its -> cuts.put(group, its));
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
