package io.quorate.core.placement;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The cluster-wide placement state that the keyspace directory stores, in addition to each group's
 * replica set.
 *
 * @param lastReplica the highest replica number assigned so far
 * @param draining the members that are to give up their replicas, and get no new ones
 * @param isPaused whether the planner is paused, so that it neither begins nor cancels moves
 * @param voters how many voters the planner keeps in group 1; 0 leaves that to the operator
 * @param losses how often each group has lost its data. A deleted group stays listed, because other
 *     groups may still hold parts of its transactions
 */
public record PlacementSettings(
        int lastReplica,
        SortedSet<NodeId> draining,
        boolean isPaused,
        int voters,
        SortedMap<GroupId, Integer> losses) {

    /** The settings of a cluster that has never used replica placement. */
    public static final PlacementSettings NONE =
            new PlacementSettings(0, new TreeSet<>(), false, 0, new TreeMap<>());

    public static final int VOTERS_MAX = 9;

    /**
     * When a site with at most this many members becomes primary, all its members become voters of
     * group 1, unless the operator has set a number of voters.
     */
    private static final int SMALL_SITE_MAX = 5;

    public PlacementSettings {
        draining = Collections.unmodifiableSortedSet(new TreeSet<>(draining));
        losses = Collections.unmodifiableSortedMap(new TreeMap<>(losses));
    }

    /** A copy of these settings with {@code count} more replica numbers allocated. */
    public PlacementSettings withMoreReplicas(int count) {
        return new PlacementSettings(lastReplica + count, draining, isPaused, voters, losses);
    }

    /** How many of a site's members should vote in group 1 once it has become the primary site. */
    public int votersAmong(int members, int votersBefore) {
        if (voters > 0) return Math.min(members, voters);
        return members <= SMALL_SITE_MAX
                ? members
                : Math.min(Math.min(members, votersBefore), VOTERS_MAX);
    }

    public PlacementSettings withDraining(SortedSet<NodeId> nodes) {
        return new PlacementSettings(lastReplica, nodes, isPaused, voters, losses);
    }

    public PlacementSettings withPause(boolean pauses) {
        return new PlacementSettings(lastReplica, draining, pauses, voters, losses);
    }

    public PlacementSettings withVoters(int count) {
        return new PlacementSettings(lastReplica, draining, isPaused, count, losses);
    }

    public PlacementSettings withLossOf(GroupId group) {
        var more = new TreeMap<>(losses);
        more.merge(group, 1, Integer::sum);
        return new PlacementSettings(lastReplica, draining, isPaused, voters, more);
    }

    public int lossesOf(GroupId group) {
        return losses.getOrDefault(group, 0);
    }

    public void write(RowWriter to) {
        to.varint(lastReplica).list(draining, to::node).flag(isPaused).varint(voters);
        if (!losses.isEmpty())
            to.map(losses, (group, count) -> to.varint(group.value()).varint(count));
    }

    public static PlacementSettings read(RowReader from) {
        return new PlacementSettings(
                from.intVarint(),
                new TreeSet<>(from.list(from::node)),
                from.flag(),
                from.intVarint(),
                from.isAtEnd()
                        ? new TreeMap<>()
                        : from.map(() -> new GroupId(from.intVarint()), from::intVarint));
    }
}
