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
 * @param fence why this node serves only eventual reads, as the words that follow its name; empty
 *     if it serves all
 * @param isSwitching whether a group has not followed the last switchover yet
 * @param haveLeaders whether this node knows a leader in every group, and has reached the cluster's
 *     epoch there
 * @param rings the quorum keyspaces, which have no standby
 * @param moving those of them that still have replicas outside the primary site
 */
public record StandbyStatus(
        List<Site> sites,
        long timeoutNanos,
        Optional<String> fence,
        boolean isSwitching,
        boolean haveLeaders,
        List<String> rings,
        List<String> moving) {

    /** Of a cluster without sites. */
    public static final StandbyStatus NONE =
            new StandbyStatus(List.of(), 0, Optional.empty(), false, true, List.of(), List.of());

    /**
     * @param isPrimary whether it has a voter of group 1
     * @param lags of each consensus group; none in a primary site
     */
    public record Site(String name, boolean isPrimary, List<Node> members, List<Lag> lags) {}

    /**
     * @param mode empty if it is down
     */
    public record Node(NodeId id, Optional<StandbyMessage.Mode> mode) {}

    /**
     * @param millis every majority of the site has all writes that are older; empty if not known
     */
    public record Lag(GroupId group, String keyspace, Optional<Long> millis) {}

    /**
     * The greatest lag in any standby site; infinite if one is not known, and NaN if there is none.
     */
    public double lagSecondsMax() {
        return sites.stream()
                .flatMap(site -> site.lags.stream())
                .mapToDouble(
                        lag ->
                                lag.millis
                                        .map(millis -> millis / 1e3)
                                        .orElse(Double.POSITIVE_INFINITY))
                .max()
                .orElse(Double.NaN);
    }

    /** Why the standby timeout would stop the cluster without some nodes; empty if it would not. */
    public Optional<String> whyStopsWithout(Set<NodeId> stopped) {
        if (timeoutNanos == 0 || sites.size() < 2) return Optional.empty();
        for (Site site : sites) {
            List<NodeId> active =
                    site.members.stream()
                            .filter(
                                    node ->
                                            node.mode.equals(
                                                    Optional.of(StandbyMessage.Mode.ACTIVE)))
                            .map(Node::id)
                            .toList();
            long left = active.stream().filter(id -> !stopped.contains(id)).count();
            if (left < active.size() && 2 * left <= site.members.size())
                return Optional.of(
                        "would stop by the standby timeout, without a majority of site "
                                + site.name);
        }
        return Optional.empty();
    }

    /** How operators know a group: by its keyspace, and group 1 by its first one. */
    public static String keyspaceOf(Directory directory, GroupId group) {
        if (group.isFirst()) return Keyspaces.DEFAULT_NAME;
        return directory
                .find(group)
                .map(location -> location.keyspace().name())
                .orElse("group " + group.value());
    }
}
