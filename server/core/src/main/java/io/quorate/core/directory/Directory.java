package io.quorate.core.directory;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Partition;
import io.quorate.core.command.Route;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementSettings;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Sites;
import io.quorate.core.placement.Zones;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The locations of all keyspaces outside group 1, the zones and sites of the members, and the
 * settings of placement.
 *
 * @param version grows with each change, so that a node can tell the newer of two directories
 * @param last the highest group number ever assigned
 * @param locations ascending by group
 */
public record Directory(
        long version,
        GroupId last,
        List<KeyspaceLocation> locations,
        Zones zones,
        Sites sites,
        PlacementSettings placement) {

    /**
     * The most consensus groups and quorum keyspaces on one node, not counting group 1. A node can
     * host that many within the default limits on memory and open files.
     */
    public static final int LOCATIONS_MAX = 100;

    /** The most of them in a cluster. Only placed groups can go beyond {@link #LOCATIONS_MAX}. */
    public static final int CLUSTER_LOCATIONS_MAX = 1_000;

    /**
     * How many group numbers are skipped after a restore or disaster failover. The lost writes may
     * have created groups with those numbers.
     */
    private static final int RESTORE_JUMP = 1_000;

    /** The directory of a cluster with group 1 alone. */
    public static final Directory EMPTY =
            new Directory(
                    0, GroupId.FIRST, List.of(), Zones.NONE, Sites.NONE, PlacementSettings.NONE);

    public Directory {
        locations = List.copyOf(locations);
    }

    /** The location of the keyspace that lives in this group or ring. */
    public Optional<KeyspaceLocation> find(GroupId group) {
        int low = 0;
        int high = locations.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = locations.get(middle).group().compareTo(group);
            if (order == 0) return Optional.of(locations.get(middle));
            if (order < 0) low = middle + 1;
            else high = middle - 1;
        }
        return Optional.empty();
    }

    /** The location of a keyspace; for a partitioned one, that of its first partition. */
    public Optional<KeyspaceLocation> named(String name) {
        for (KeyspaceLocation location : locations) {
            if (location.keyspace().name().equals(name)) return Optional.of(location);
        }
        return Optional.empty();
    }

    /** All locations of the keyspace that lives in this one: its partitions, or only that. */
    public List<KeyspaceLocation> allOf(KeyspaceLocation one) {
        int id = one.keyspace().id();
        return one.partition().isEmpty()
                ? List.of(one)
                : locations.stream().filter(its -> its.keyspace().id() == id).toList();
    }

    /** Whether a group number is retired: no group has it now, and none ever will. */
    public boolean hasEnded(GroupId group) {
        return !group.isFirst() && group.compareTo(last) <= 0 && find(group).isEmpty();
    }

    /** The replica set of a placed group; empty for any other number. */
    public Optional<ReplicaSet> replicasOf(GroupId group) {
        return find(group).flatMap(KeyspaceLocation::placed);
    }

    /** Whether a group is recorded as lost, and was neither deleted nor begun again since. */
    public boolean isLost(GroupId group) {
        return find(group).filter(KeyspaceLocation::isLost).isPresent();
    }

    /** The replica sets of all placed groups that are not lost. */
    public SortedMap<GroupId, ReplicaSet> replicaSets() {
        var sets = new TreeMap<GroupId, ReplicaSet>();
        for (KeyspaceLocation location : locations)
            location.placed()
                    .filter(set -> !set.isLost())
                    .ifPresent(set -> sets.put(location.group(), set));
        return sets;
    }

    /** Group 1, and all other consensus groups that are not lost. */
    public List<GroupId> consensusGroups() {
        List<GroupId> all = new ArrayList<>(List.of(GroupId.FIRST));
        for (KeyspaceLocation location : locations) {
            if (location.ring().isEmpty() && !location.isLost()) all.add(location.group());
        }
        return all;
    }

    /** The rings of all quorum keyspaces. */
    public SortedMap<GroupId, Ring> rings() {
        var rings = new TreeMap<GroupId, Ring>();
        for (KeyspaceLocation location : locations)
            location.ring().ifPresent(ring -> rings.put(location.group(), ring));
        return rings;
    }

    public boolean hasPlacedGroups() {
        for (KeyspaceLocation location : locations) {
            if (location.placed().isPresent()) return true;
        }
        return false;
    }

    /** Whether the cluster has a placed group, or has asked the planner for something else. */
    public boolean usesPlacement() {
        return placement.voters() > 0 || !placement.draining().isEmpty() || hasPlacedGroups();
    }

    /**
     * The limit that forbids one more group or ring with this route; empty if it can be created.
     */
    public OptionalInt limitFor(Route route) {
        if (locations.size() >= CLUSTER_LOCATIONS_MAX) return OptionalInt.of(CLUSTER_LOCATIONS_MAX);
        boolean isPlaced = route instanceof Route.InGroup group && group.placed().isPresent();
        long onAllMembers =
                locations.stream().filter(location -> location.placed().isEmpty()).count();
        boolean isFull =
                (!isPlaced && onAllMembers >= LOCATIONS_MAX)
                        || last.value() >= GroupId.REPLICA_LOGS_FROM - 1;
        return isFull ? OptionalInt.of(LOCATIONS_MAX) : OptionalInt.empty();
    }

    /** A copy of this directory with one more keyspace, which gets the next group number. */
    public Directory with(Keyspace keyspace, Route route) {
        var location = new KeyspaceLocation(new GroupId(last.value() + 1), keyspace, route);
        var all = new ArrayList<>(locations);
        all.add(location);
        return new Directory(version + 1, location.group(), all, zones, sites, placement);
    }

    /** Whether so many more placed groups can be created. */
    public boolean hasRoomFor(int groups) {
        return locations.size() + groups <= CLUSTER_LOCATIONS_MAX
                && last.value() < GroupId.REPLICA_LOGS_FROM - groups;
    }

    /** A copy with one more keyspace, whose partitions get the next group numbers. */
    public Directory withPartitions(Keyspace keyspace, int depth, List<Route.InGroup> groups) {
        Directory next = this;
        for (int i = 0; i < groups.size(); i++) {
            var partition = new Partition(i, groups.size(), depth, false);
            next =
                    next.with(
                            keyspace.with(partition.shareOf(keyspace.limits())),
                            groups.get(i).withPartition(Optional.of(partition)));
        }
        return next;
    }

    /** A copy in which the partitions of a keyspace are to be deleted. */
    Directory deleting(int keyspace) {
        return changing(
                location -> location.keyspace().id() == keyspace, KeyspaceLocation::deleting);
    }

    /** This directory without a keyspace's location; unchanged if it has none. */
    public Directory without(int keyspace) {
        return with(locations.stream().filter(it -> it.keyspace().id() != keyspace).toList());
    }

    /**
     * The members that may hold a ring's replica, or hints for one. A ring that lacks a replica
     * takes one of them. With placement, the planner chooses that node, so such a ring gets only
     * those that it names. Only a restored ring, which names none, takes voters.
     */
    public List<NodeId> hostsOf(Ring ring, Members cluster) {
        SortedSet<NodeId> hosts = ring.hosts(cluster.voters(), cluster.target().ids());
        if (!usesPlacement() || ring.holders().isEmpty()) return List.copyOf(hosts);
        var named = new TreeSet<>(ring.holders());
        named.addAll(ring.goal().replicas());
        cluster.target().ids().stream().filter(named::contains).forEach(hosts::add);
        int copies = Math.max(ring.settings().copies(), ring.goal().settings().copies());
        if (ring.replicas().stream().filter(hosts::contains).count() < copies)
            hosts.retainAll(named);
        return List.copyOf(hosts);
    }

    /** This directory after a ring change; unchanged if the change has no effect. */
    public Directory after(Command.ChangeRing command, Members cluster) {
        return changing(
                location -> location.group().equals(command.ring()),
                location ->
                        location.after(command.change(), ring -> hostsOf(ring, cluster), zones));
    }

    /**
     * A copy of this directory in which a quorum keyspace has new limits.
     *
     * @param target if present, the quorums and replicas that the keyspace should change to
     */
    public Directory altered(Keyspace keyspace, Optional<Ring.Target> target) {
        return changing(
                location -> location.keyspace().id() == keyspace.id(),
                location -> location.altered(keyspace, target));
    }

    /** A copy in which a consensus group has this replica set. */
    Directory with(GroupId group, ReplicaSet replicas) {
        return changing(
                location -> location.group().equals(group), location -> location.on(replicas));
    }

    Directory with(KeyspaceLocation changed) {
        return changing(location -> location.group().equals(changed.group()), _ -> changed);
    }

    Directory with(PlacementSettings next) {
        return next.equals(placement)
                ? this
                : new Directory(version + 1, last, locations, zones, sites, next);
    }

    private Directory changing(
            Predicate<KeyspaceLocation> which, UnaryOperator<KeyspaceLocation> change) {
        return with(locations.stream().map(it -> which.test(it) ? change.apply(it) : it).toList());
    }

    private Directory with(List<KeyspaceLocation> next) {
        return next.equals(locations)
                ? this
                : new Directory(version + 1, last, next, zones, sites, placement);
    }

    /** A copy with a new assignment of members to zones. No keyspace moves as a result. */
    public Directory withZones(Zones others) {
        return others.equals(zones)
                ? this
                : new Directory(version + 1, last, locations, others, sites, placement);
    }

    /**
     * A copy of this directory with the sites {@code next}. Their version must be the current
     * sites' version plus one; otherwise this directory is returned unchanged.
     */
    public Directory withSites(Sites next) {
        return next.version() == sites.version() + 1
                ? new Directory(version + 1, last, locations, zones, next, placement)
                : this;
    }

    /**
     * The epoch in which a group was created. A member that joins the group later must start its
     * replica in this epoch. An epoch is a number that rises at each restore or disaster failover.
     *
     * @param epoch group 1's epoch when this directory was read
     */
    public long firstEpoch(Route.InGroup route, long epoch) {
        return Math.max(route.founders().epoch(), sites.firstEpoch().orElse(epoch));
    }

    /**
     * The keyspace directory after a standby site is promoted, or after recovery from a lost
     * majority ({@code --sole-survivor}).
     *
     * @param epoch the cluster's epoch before that promotion or recovery
     */
    public Directory inNextEpoch(Members members, long epoch) {
        Sites promoted = sites.promoted(members.ids(), epoch);
        return new Directory(version + 1, unusedNumber(), locations, zones, promoted, placement);
    }

    /**
     * A copy in which the {@linkplain KeyspaceLocation#isEmptiedWithAllBut lost} quorum keyspaces
     * restart empty, on new replicas. The directory's version stays the same, because {@link
     * #inNextEpoch} has just raised it.
     */
    public Directory withoutLostRings(Members members, boolean keepsJoining) {
        List<KeyspaceLocation> next = new ArrayList<>(locations);
        next.removeIf(location -> location.isEmptiedWithAllBut(members.ids(), keepsJoining));
        int number = last.value();
        for (KeyspaceLocation lost : locations) {
            if (lost.isEmptiedWithAllBut(members.ids(), keepsJoining) && number < Integer.MAX_VALUE)
                next.add(lost.emptied(new GroupId(++number), members, zones));
        }
        return new Directory(version, new GroupId(number), next, zones, sites, placement);
    }

    private GroupId unusedNumber() {
        return new GroupId(Math.min(last.value(), Integer.MAX_VALUE - RESTORE_JUMP) + RESTORE_JUMP);
    }

    /**
     * The keyspace directory for a cluster restored from a backup. The zones are kept: a new member
     * that reuses an old member's id has the old zone until it reports its own. Each placed group
     * goes to the founders that have the fewest replicas.
     */
    public Directory restored(long clusterId, Members founders) {
        var unused = new ArrayDeque<>(founders.ids());
        List<KeyspaceLocation> restored = new ArrayList<>();
        for (KeyspaceLocation location : locations) {
            int copies =
                    Math.min(unused.size(), location.placed().map(ReplicaSet::copies).orElse(0));
            List<NodeId> nodes = Stream.generate(unused::remove).limit(copies).toList();
            unused.addAll(nodes);
            restored.add(location.restored(clusterId, nodes));
        }
        return new Directory(
                version + 1, unusedNumber(), restored, zones, Sites.NONE, PlacementSettings.NONE);
    }

    /** Encodes the directory. Equal directories have equal bytes. */
    public Bytes encode() {
        var to = new RowWriter(256).varint(version).varint(last.value());
        to.list(locations, location -> location.write(to));
        boolean hasPlacement = !placement.equals(PlacementSettings.NONE);
        boolean hasSites = hasPlacement || !sites.equals(Sites.NONE);
        if (hasSites || !zones.equals(Zones.NONE)) zones.write(to);
        if (hasSites) sites.write(to);
        if (hasPlacement) placement.write(to);
        return to.done();
    }

    /** Decodes bytes whose checksum was already checked. */
    public static Directory decode(Bytes row) {
        return read(new RowReader(row, "the directory"));
    }

    /** Reads a directory, which must fill the rest of the input. */
    public static Directory read(RowReader from) {
        long version = from.varint();
        var last = new GroupId(from.intVarint());
        List<KeyspaceLocation> locations = from.list(() -> KeyspaceLocation.read(from));
        Zones zones = from.isAtEnd() ? Zones.NONE : Zones.read(from);
        Sites sites = from.isAtEnd() ? Sites.NONE : Sites.read(from);
        var placement = from.isAtEnd() ? PlacementSettings.NONE : PlacementSettings.read(from);
        from.end();
        return new Directory(version, last, locations, zones, sites, placement);
    }
}
