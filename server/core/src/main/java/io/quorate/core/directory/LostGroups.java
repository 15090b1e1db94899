package io.quorate.core.directory;

import io.quorate.core.NodeId;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.command.Route;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.PlacementSettings;
import io.quorate.core.placement.ReplicaSet;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The rules for groups that have lost their data. The directory records such a group as placed on
 * no replicas, so nothing can answer for it until an operator deletes it or begins it again.
 */
public final class LostGroups {

    /** More than a group uses, of revisions or of ids, before group 1 hears of it. */
    private static final long JUMP = 10_000_000_000L;

    /** More revisions than a load, a restore or a promotion has skipped in any release. */
    private static final long SKIPPED_MAX = 20_000_000_000_000L;

    /** The fewest copies with which a group begins again that was on all members. */
    private static final int COPIES_MIN = 3;

    private LostGroups() {}

    /**
     * Whether most of a group's founders are among these replicas. If those are empty, the group
     * has never committed an entry, and may go on. Other empty replicas prove nothing.
     */
    public static boolean areMostFounders(KeyspaceLocation location, Collection<NodeId> replicas) {
        if (!(location.route() instanceof Route.InGroup route)) return false;
        Set<NodeId> founders = route.founders().voters();
        return 2 * founders.stream().filter(replicas::contains).count() > founders.size();
    }

    /** Whether most of a group's founders were on these nodes. */
    public static boolean hasMostFoundersOn(KeyspaceLocation location, Set<NodeId> nodes) {
        return location.route() instanceof Route.InGroup route
                && areMostFounders(
                        location,
                        route.founders().voters().stream()
                                .filter(founder -> nodes.contains(founder.node()))
                                .toList());
    }

    /**
     * Whether a promotion has left a placed group without replicas, or with replicas that are empty
     * and can never lead.
     *
     * @param kept the groups for which the promotion has found data
     * @param members the membership with which the promotion has begun its epoch
     */
    public static boolean isLeftEmpty(
            KeyspaceLocation location, Set<GroupId> kept, Members members) {
        return location.route() instanceof Route.InGroup route
                && route.placed().isPresent()
                && route.founders().epoch() < members.epoch()
                && !kept.contains(location.group())
                && !areMostFounders(
                        location,
                        route.placed().get().holders().stream()
                                .filter(replica -> members.find(replica.node()).isPresent())
                                .toList());
    }

    /**
     * The directory in which those groups on all members are lost that a recovery or a promotion
     * names as lost. A placed group may still go on from founders that have not opened it yet.
     */
    public static Directory afterLosses(Directory directory, List<KeyspaceLoss> losses) {
        Directory next = directory;
        for (KeyspaceLoss loss : losses) {
            Optional<KeyspaceLocation> named = directory.named(loss.keyspace());
            if (loss.extent() == KeyspaceLoss.Extent.LOST
                    && named.isPresent()
                    && named.get().route() instanceof Route.InGroup route
                    && route.placed().isEmpty()) {
                GroupId group = named.get().group();
                int voters = route.founders().voters().size();
                int copies = Math.clamp(voters, COPIES_MIN, ReplicaSet.COPIES_MAX);
                next = next.with(next.placement().withLossOf(group));
                next = next.with(group, ReplicaSet.of(copies, Members.NONE).lost());
            }
        }
        return next;
    }

    /** The directory in which a placed group is lost; unchanged if the group is lost already. */
    static Directory markLost(Directory directory, GroupId group) {
        ReplicaSet set = directory.replicasOf(group).orElseThrow();
        return set.isLost()
                ? directory
                : directory.with(directory.placement().withLossOf(group)).with(group, set.lost());
    }

    /**
     * The directory in which those groups of a keyspace are lost that have no majority. Such a
     * group cannot end its transactions before its keyspace is deleted.
     */
    public static Directory beforeDeletion(Directory directory, int keyspace, Members cluster) {
        Directory next = directory;
        for (KeyspaceLocation location : directory.locations()) {
            if (location.keyspace().id() == keyspace
                    && location.placed().filter(set -> set.hasNoMajorityIn(cluster)).isPresent())
                next = markLost(next, location.group());
        }
        return next;
    }

    /**
     * A revision above all that a lost group can have had, so that no fencing token is given twice.
     *
     * @param mark the higher of the high-water marks of the cluster and of the keyspace's name
     */
    public static long revisionAbove(KeyspaceLocation lost, long mark) {
        return Math.max(Math.max(mark, lost.firstRevision()), loadBase(lost)) + JUMP;
    }

    /**
     * What stands in for the mark of a group that may have been lost before cluster version 10. It
     * is more than a later restore of an earlier backup skips.
     *
     * @param epoch group 1's count of restores and promotions
     */
    public static long assumedMark(KeyspaceLocation lost, long epoch) {
        return loadBase(lost) + (epoch + 1) * SKIPPED_MAX;
    }

    private static long loadBase(KeyspaceLocation location) {
        return location.initialLoad().map(Route.InitialLoad::base).orElse(0L);
    }

    /**
     * The directory in which a lost group begins again. The group keeps its number, since those of
     * partitions are consecutive. Its replicas get new ids, so none meets an old one or its files.
     */
    static Directory recreate(Directory directory, PlacementChange.Recreate change, long epoch) {
        Directory lost = markLost(directory, change.group());
        PlacementSettings settings = lost.placement();
        int voters = change.voters().size();
        Members founders =
                Members.withoutAddresses(
                                numbered(change.voters(), settings.lastReplica()),
                                numbered(change.learners(), settings.lastReplica() + voters))
                        .inEpoch(epoch);

        KeyspaceLocation old = lost.find(change.group()).orElseThrow();
        Route route =
                ((Route.InGroup) old.route())
                        .recreated(founders, change.revision(), settings.lossesOf(change.group()));
        return lost.with(settings.withMoreReplicas(founders.ids().size()))
                .with(new KeyspaceLocation(old.group(), old.keyspace(), route));
    }

    private static List<NodeId> numbered(List<NodeId> nodes, int lastNumber) {
        List<NodeId> replicas = new ArrayList<>();
        for (NodeId node : nodes) replicas.add(node.replica(lastNumber + replicas.size() + 1));
        return replicas;
    }
}
