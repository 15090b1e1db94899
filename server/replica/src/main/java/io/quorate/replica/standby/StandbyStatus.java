package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The sites of a cluster, as one node sees them.
 *
 * @param timeoutNanos the standby timeout; 0 if it is off
 * @param fence why this node is fenced (serves only eventual reads), as a phrase to print after the
 *     node's name; empty if it is not fenced
 * @param isSwitching whether some group has not completed the last switchover yet
 * @param haveLeaders whether, in every group, this node knows a leader and has reached the
 *     cluster's epoch (its count of restores and failovers)
 * @param rings the quorum keyspaces, which have no standby
 * @param moving the quorum keyspaces that still have replicas outside the primary site
 */
public record StandbyStatus(
        List<Site> sites,
        long timeoutNanos,
        Optional<String> fence,
        boolean isSwitching,
        boolean haveLeaders,
        List<String> rings,
        List<String> moving) {

    /** The status of a cluster without sites. */
    public static final StandbyStatus NONE =
            new StandbyStatus(List.of(), 0, Optional.empty(), false, true, List.of(), List.of());

    /**
     * @param isPrimary whether the site has a voter of group 1
     * @param lags the site's lag in each consensus group; empty for a primary site
     */
    public record Site(String name, boolean isPrimary, List<Node> members, List<Lag> lags) {}

    /** A node and its mode, which is empty if the node is down. */
    public record Node(NodeId id, Optional<StandbyMessage.Mode> mode) {

        boolean isActive() {
            return mode.equals(Optional.of(StandbyMessage.Mode.ACTIVE));
        }
    }

    /**
     * @param millis the site's replication lag; empty if unknown. Every write older than this many
     *     milliseconds is on a majority of the site's nodes
     */
    public record Lag(GroupId group, String keyspace, Optional<Long> millis) {}

    /** The greatest lag of a standby site. Infinite if a lag is unknown; NaN with no standby. */
    public double lagSecondsMax() {
        return sites.stream()
                .flatMap(site -> site.lags.stream())
                .mapToDouble(lag -> lag.millis.map(ms -> ms / 1e3).orElse(Double.POSITIVE_INFINITY))
                .max()
                .orElse(Double.NaN);
    }

    /**
     * Why the cluster would stop serving if these nodes stopped; empty if it would go on. If a
     * standby timeout is configured, the cluster serves only while every site has a live majority.
     */
    public Optional<String> whyStopsWithout(Set<NodeId> stopped) {
        if (timeoutNanos == 0 || sites.size() < 2) return Optional.empty();
        for (Site site : sites) {
            List<NodeId> active =
                    site.members.stream().filter(Node::isActive).map(Node::id).toList();
            long left = active.stream().filter(id -> !stopped.contains(id)).count();
            if (left < active.size() && 2 * left <= site.members.size())
                return Optional.of(
                        "would stop by the standby timeout, without a majority of site "
                                + site.name);
        }
        return Optional.empty();
    }

    /**
     * The name that operators see for a group: the name of its keyspace. Group 1 is named after the
     * default keyspace, and a partition as in {@code users/3}.
     */
    public static String keyspaceOf(Directory directory, GroupId group) {
        if (group.isFirst()) return Keyspaces.DEFAULT_NAME;
        return directory
                .find(group)
                .map(location ->
                        location.keyspace().name()
                                + location.partition().map(its -> "/" + its.index()).orElse(""))
                .orElse("group " + group.value());
    }
}
