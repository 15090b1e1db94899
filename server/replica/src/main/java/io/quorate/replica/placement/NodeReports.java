package io.quorate.replica.placement;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.replica.placement.PlacementMessage.Leadership;
import io.quorate.replica.placement.PlacementMessage.ReplicaReport;
import io.quorate.replica.placement.PlacementMessage.Report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The last report of each node, with this node's own. From these a node knows the leaders, sizes
 * and moves of groups that it does not hold. Owned by the event loop.
 */
public final class NodeReports {

    /** A node counts as silent after so many periods without a report. */
    private static final int SILENT_PERIODS = 3;

    private static final Comparator<Leader> BY_TERM =
            Comparator.comparingLong(leader -> leader.report.term());

    /** A group's leader, with what it has reported. */
    public record Leader(NodeId node, Leadership report) {}

    private record Received(Report report, long nanos) {}

    private final Map<NodeId, Received> received = new TreeMap<>();
    private final LongSupplier clock;
    private final Predicate<NodeId> isReachable;
    private final long silentNanos;

    /** When this node began to expect reports; empty while the cluster does not use placement. */
    private OptionalLong expectedSinceNanos = OptionalLong.empty();

    /** {@code isReachable} tells whether a node is connected, and answers probes. */
    public NodeReports(LongSupplier clock, Predicate<NodeId> isReachable, long periodNanos) {
        this.clock = clock;
        this.isReachable = isReachable;
        this.silentNanos = SILENT_PERIODS * periodNanos;
    }

    public void add(NodeId node, Report report) {
        received.put(node, new Received(report, clock.getAsLong()));
    }

    /** Expects reports of these members from now on, and forgets those of other nodes. */
    public void expect(Set<NodeId> members) {
        if (expectedSinceNanos.isEmpty()) expectedSinceNanos = OptionalLong.of(clock.getAsLong());
        received.keySet().retainAll(members);
    }

    /** Expects no more reports, because the cluster no longer uses placement. */
    public void clear() {
        expectedSinceNanos = OptionalLong.empty();
        received.clear();
    }

    public Optional<Report> of(NodeId node) {
        return Optional.ofNullable(received.get(node)).map(Received::report);
    }

    /** What a node has last reported of its replica of a group. */
    private Optional<ReplicaReport> of(NodeId node, GroupId group) {
        return of(node).map(report -> report.replicas().get(group));
    }

    /** The size of a node's replica of a group or ring; 0 if it has reported none. */
    public long storeBytes(NodeId node, GroupId group) {
        return of(node, group).map(ReplicaReport::storeBytes).orElse(0L);
    }

    public boolean isUp(NodeId node) {
        Received last = received.get(node);
        long now = clock.getAsLong();
        long heard = last != null ? last.nanos : expectedSinceNanos.orElse(now);
        return now - heard < silentNanos && isReachable.test(node);
    }

    /** Whether a node is up, but reports that it knows no leader of group 1. */
    public boolean isCutOff(NodeId node) {
        return isUp(node) && of(node).filter(report -> !report.knowsFirstLeader()).isPresent();
    }

    /** The leader of a placed group, if a node that is up claims to be it. */
    public Optional<Leader> leader(GroupId group, ReplicaSet set) {
        return claims(group, set).filter(leader -> isUp(leader.node)).max(BY_TERM);
    }

    /** The last leader that a placed group is known to have had. */
    public Optional<Leader> lastLeader(GroupId group, ReplicaSet set) {
        return claims(group, set).max(BY_TERM);
    }

    private Stream<Leader> claims(GroupId group, ReplicaSet set) {
        return set.nodes().stream()
                .flatMap(node ->
                        of(node, group)
                                .flatMap(ReplicaReport::leadership)
                                .map(its -> new Leader(node, its))
                                .stream());
    }

    /**
     * The nodes that serve a placed group: its leader, then others that are up, with voters first.
     */
    public List<NodeId> nodesByPreference(GroupId group, ReplicaSet set) {
        List<NodeId> nodes =
                set.replicas().stream()
                        .sorted(
                                Comparator.comparing((NodeId id) -> !isUp(id.node()))
                                        .thenComparing(set::isLearner))
                        .map(NodeId::node)
                        .collect(Collectors.toCollection(ArrayList::new));
        Optional<NodeId> leader = leader(group, set).map(Leader::node);
        leader.ifPresent(nodes::remove);
        leader.ifPresent(nodes::addFirst);
        return nodes;
    }

    /** The nodes that vote in a placed group or are meant to. These differ during a switchover. */
    public SortedSet<NodeId> voters(GroupId group, ReplicaSet set) {
        SortedSet<NodeId> voters = NodeId.nodesOf(set.voters());
        lastLeader(group, set).ifPresent(leader -> voters.addAll(leader.report.voters()));
        return voters;
    }
}
