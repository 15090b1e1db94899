package io.quorate.api.admin;

import io.quorate.api.ring.RingKeyspaceService;
import io.quorate.api.ring.ServedRing;
import io.quorate.call.ApiError;
import io.quorate.call.WireKeys;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.Keyspace;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.replica.placement.NodeReports;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/** Looks keyspaces up in a group's state, and describes them to clients. Runs on the event loop. */
record KeyspaceCatalog(ServedGroup group, LocalGroups localGroups) {

    /**
     * The replicas and quorum settings of a quorum (leaderless) keyspace; empty for other kinds of
     * keyspace. Also empty unless this catalog belongs to the metadata group (group 1), the only
     * consensus group that stores the keyspaces' locations.
     */
    Optional<Ring> ringOf(int keyspace) {
        return group.state().directory().locations().stream()
                .filter(home -> home.keyspace().id() == keyspace)
                .findAny()
                .flatMap(KeyspaceLocation::ring);
    }

    /**
     * The quorum (leaderless) keyspace with this name. Empty unless this catalog belongs to the
     * metadata group (group 1), the only consensus group that alters and deletes such keyspaces.
     */
    Optional<Keyspace> quorumKeyspace(String name) {
        return localGroups
                .directory()
                .named(name)
                .filter(home -> group.id().isFirst() && home.ring().isPresent())
                .map(KeyspaceLocation::keyspace);
    }

    /**
     * The keyspace with this name, if deleting it is the job of the metadata group (group 1).
     * Normally a keyspace is deleted by its own consensus group. The metadata group deletes these
     * kinds instead:
     *
     * <ul>
     *   <li>A quorum (leaderless) keyspace, which has no consensus group.
     *   <li>A partitioned keyspace, which has several groups.
     *   <li>A keyspace whose group has replicas on only selected members, and has lost its majority
     *       because too many of those members were removed from the cluster.
     * </ul>
     */
    Optional<Keyspace> deletedByDirectory(String name) {
        Members cluster = group.engineView().members();
        return localGroups
                .directory()
                .named(name)
                .filter(home ->
                        group.id().isFirst()
                                && (home.ring().isPresent()
                                        || home.partition().isPresent()
                                        || home.placed()
                                                .filter(set -> set.hasNoMajorityIn(cluster))
                                                .isPresent()))
                .map(KeyspaceLocation::keyspace);
    }

    /**
     * The location of a partitioned keyspace's first partition. Empty unless this catalog belongs
     * to the metadata group (group 1), the only consensus group that stores the keyspaces'
     * locations.
     */
    Optional<KeyspaceLocation> partitioned(String name) {
        return group.state()
                .directory()
                .named(name)
                .filter(location -> location.partition().isPresent());
    }

    /** Throws a gRPC error if a partitioned keyspace has this name. */
    void requireNoPartitions(String name) {
        Optional<KeyspaceLocation> first = partitioned(name);
        if (first.isEmpty()) return;
        String state =
                first.get().isDeleting()
                        ? "is being deleted, which ends when each partition has a leader: see"
                                + " 'kvctl placement'"
                        : "exists";
        throw ApiError.KEYSPACE_EXISTS.notDone("keyspace '" + name + "' " + state);
    }

    /** The protobuf description of a keyspace that is listed in this group's state. */
    io.quorate.v1.Keyspace toWire(Keyspace keyspace) {
        var plain = WireKeys.keyspace(keyspace, groupOf(keyspace));
        partitioned(keyspace.name())
                .flatMap(KeyspaceLocation::partition)
                .ifPresent(partition ->
                        plain.setPartitioning(WireKeys.partitioner(partition).toWire()));
        if (keyspace.limits().historyBytesMax() > 0)
            plain.setHistoryBytes(group.state().keyspaces().history().bytes());
        if (keyspace.replication() == Keyspace.Replication.CONSENSUS) return plain.build();
        for (ServedRing held : localGroups.rings().get()) {
            if (held.keyspace().id() == keyspace.id())
                return RingKeyspaceService.toWire(held, keyspace, ringOf(keyspace.id())).toBuilder()
                        .setSizeUnknown(!held.knowsSize())
                        .build();
        }
        ringOf(keyspace.id()).map(RingKeyspaceService::toWire).ifPresent(plain::setRing);
        return plain.build();
    }

    /**
     * The consensus group that stores a keyspace, according to the directory of keyspace locations.
     * If the directory has no entry for the keyspace, returns this catalog's own group.
     */
    private GroupId groupOf(Keyspace keyspace) {
        return group.state()
                .directory()
                .named(keyspace.name())
                .map(KeyspaceLocation::group)
                .orElse(group.id());
    }

    /**
     * Describes each keyspace of the cluster whose id passes {@code isWanted}. The list of
     * keyspaces comes from the metadata group (group 1). A keyspace's size and limits come from
     * this node's replica of the keyspace. If this node has no usable replica, they come from the
     * last report by the leader of the keyspace's consensus group.
     */
    List<io.quorate.v1.Keyspace> keyspaces(IntPredicate isWanted) {
        Map<GroupId, ServedGroup> held =
                localGroups.groups().get().stream()
                        .collect(Collectors.toMap(ServedGroup::id, served -> served));
        Map<Integer, List<KeyspaceLocation>> homes =
                group.state().directory().locations().stream()
                        .collect(Collectors.groupingBy(location -> location.keyspace().id()));
        List<io.quorate.v1.Keyspace> all = new ArrayList<>();
        for (Keyspace listed : group.state().keyspaces().all()) {
            if (!isWanted.test(listed.id())) continue;
            List<KeyspaceLocation> locations = homes.getOrDefault(listed.id(), List.of());
            // Skip a keyspace that is being deleted: the totals of its remaining partitions would
            // be mistaken for those of the whole keyspace.
            if (locations.stream().anyMatch(KeyspaceLocation::isDeleting)) continue;
            List<io.quorate.v1.Keyspace> parts =
                    locations.isEmpty()
                            ? List.of(toWire(listed))
                            : locations.stream()
                                    .flatMap(location -> current(location, held).stream())
                                    .toList();
            if (!parts.isEmpty()) all.add(WireKeys.sum(parts).build());
        }
        return all;
    }

    /**
     * The current description (size and limits) of the keyspace or partition at a location; empty
     * if the keyspace has been deleted.
     */
    private Optional<io.quorate.v1.Keyspace> current(
            KeyspaceLocation location, Map<GroupId, ServedGroup> held) {
        GroupId id = location.group();
        Keyspace listed = location.keyspace();
        if (location.ring().isPresent())
            return group.state().keyspaces().named(listed.name()).map(this::toWire);
        ServedGroup home = held.get(id);
        Optional<ReplicaSet> placed = localGroups.directory().replicasOf(id);
        boolean hasData = home != null && home.state().applied().index() > 0;
        if (hasData
                && placed.stream()
                        .allMatch(set -> !set.isLost() && home.serves(localGroups.directory())))
            return home.state().keyspaces().named(listed.name()).map(this::toWire);
        Optional<NodeReports.Leader> leader =
                placed.flatMap(set -> localGroups.placement().reports().lastLeader(id, set));
        if (leader.isEmpty()) return Optional.of(withUnknownSize(location, location.keyspace()));
        // If the group's leader has stopped sending reports, its last report could be very old, so
        // mark the keyspace's size as unknown. Still include the last reported size, because
        // clients older than version 0.5.0 would otherwise show the keyspace as empty.
        boolean isSilent = !localGroups.placement().reports().isUp(leader.get().node());
        return leader.get()
                .report()
                .contents()
                .map(contents -> listed.with(contents.limits()).with(contents.usage()))
                .map(last -> isSilent ? withUnknownSize(location, last) : toWire(last));
    }

    /**
     * Describes a keyspace or partition, with its size marked as unknown. Used when its consensus
     * group has no replica left, or this node has no current report from that group's leader.
     */
    private io.quorate.v1.Keyspace withUnknownSize(KeyspaceLocation location, Keyspace lastKnown) {
        Members cluster = group.engineView().members();
        return toWire(lastKnown).toBuilder()
                .setSizeUnknown(true)
                .setLost(location.placed().filter(set -> set.hasNoReplicaIn(cluster)).isPresent())
                .build();
    }

    /**
     * Describes a keyspace for the response to its deletion, when the keyspace's consensus group
     * has lost its majority. That group cannot report the size, so the size is marked as unknown.
     *
     * <p>Returns empty unless the group runs on selected members only, as with {@code --copies}.
     */
    Optional<io.quorate.v1.Keyspace> withoutMajority(String name) {
        return group.state()
                .directory()
                .named(name)
                .filter(location -> location.placed().isPresent())
                .map(location -> withUnknownSize(location, location.keyspace()));
    }
}
