package io.quorate.boot;

import io.quorate.adapter.metrics.GroupSample;
import io.quorate.adapter.metrics.KeyspaceMetrics;
import io.quorate.adapter.metrics.KeyspaceSample;
import io.quorate.adapter.metrics.NodeStats;
import io.quorate.adapter.metrics.RingSample;
import io.quorate.boot.storage.RosterFile;
import io.quorate.core.access.User;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.planner.DiskUsage;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.table.KeyspaceTable;
import io.quorate.core.store.StoreStats;
import io.quorate.core.swim.SwimStatus;
import io.quorate.replica.placement.PlacementStatus;
import io.quorate.replica.standby.StandbyStatus;
import io.quorate.replica.txn.TxnStats;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The replicas that this node holds, and the roster, which lists the replicas that it should hold.
 * {@link GroupHost} adds and removes replicas. Components that are created before the replicas use
 * this registry to look them up later. Thread-safe.
 */
final class ReplicaRegistry {

    /** The groups and rings that stay closed for lack of file descriptors. */
    final Set<GroupId> withoutDescriptors = new ConcurrentSkipListSet<>();

    private final Map<GroupId, HostedReplica> replicas = new ConcurrentSkipListMap<>();
    private volatile RosterFile roster;
    private volatile RosterFile stored;
    private volatile Runnable rosterListener = () -> {};
    private volatile DiskUsage diskUsage = DiskUsage.UNKNOWN;

    ReplicaRegistry(RosterFile stored) {
        this.roster = stored;
        this.stored = stored;
    }

    /** The newest roster (the list of groups and rings to hold). It may not be on the disk yet. */
    RosterFile roster() {
        return roster;
    }

    /** The roster (the list of groups and rings to hold) that is on the disk. */
    RosterFile stored() {
        return stored;
    }

    void setStored(RosterFile durable) {
        stored = durable;
    }

    void setRoster(Directory directory, long epoch) {
        roster = new RosterFile(directory, epoch);
        rosterListener.run();
    }

    /** How full the replicas' disk was at the last look. The event loop must not ask the disk. */
    DiskUsage diskUsage() {
        return diskUsage;
    }

    void setDiskUsage(DiskUsage now) {
        diskUsage = now;
    }

    void onRosterChange(Runnable listener) {
        rosterListener = listener;
    }

    void add(GroupId group, HostedReplica replica) {
        replicas.put(group, replica);
        withoutDescriptors.remove(group);
    }

    void remove(GroupId group) {
        replicas.remove(group);
    }

    Optional<HostedReplica> find(GroupId group) {
        return Optional.ofNullable(replicas.get(group));
    }

    /** The replica of group 1, which every node has. It is added before the event loop starts. */
    HostedGroup first() {
        return (HostedGroup) replicas.get(GroupId.FIRST);
    }

    List<HostedReplica> all() {
        return List.copyOf(replicas.values());
    }

    /** The replicas of one kind, ascending by group. */
    <T extends HostedReplica> Stream<T> ofKind(Class<T> kind) {
        return replicas.values().stream().filter(kind::isInstance).map(kind::cast);
    }

    /** Whether this node holds every group and ring that follows these members, and each has. */
    boolean haveSyncedMembers(Directory directory, Members cluster) {
        return directory.locations().stream()
                .filter(location -> location.placed().isEmpty())
                .allMatch(location ->
                        find(location.group())
                                .filter(replica -> replica.hasSyncedMembers(cluster))
                                .isPresent());
    }

    /** Whether a disk quota has stopped a store's writes until this node restarts. */
    boolean isStoppedByQuota() {
        return replicas.values().stream().anyMatch(replica -> replica.stores.isStoppedByQuota());
    }

    /** The statistics of all open stores together; empty if none is open. */
    Optional<StoreStats> storeStats() {
        return all().stream()
                .flatMap(replica -> replica.stores.stats().stream())
                .reduce(StoreStats::plus);
    }

    /** Reads the statistics of all replicas whose keyspaces exist. Call on the event loop. */
    NodeStats nodeStats(
            KeyspaceMetrics calls,
            SwimStatus liveness,
            TxnStats txns,
            StandbyStatus standby,
            PlacementStatus placement) {
        var groups = new ArrayList<GroupSample>();
        var rings = new ArrayList<RingSample>();
        groups.add(first().stats(""));
        for (KeyspaceLocation location : roster.directory().locations()) {
            String keyspace = location.keyspace().name();
            HostedReplica replica = replicas.get(location.group());

            if (replica instanceof HostedGroup group) groups.add(group.stats(keyspace));
            if (replica instanceof HostedRing ring) rings.add(ring.stats());
        }
        return new NodeStats(groups, rings, keyspaces(calls), liveness, txns, standby, placement);
    }

    /** The bytes of a group's keys; -1 if this node does not hold it. */
    private long liveBytes(GroupId id) {
        return replicas.get(id) instanceof HostedGroup group
                ? group.served().state().keyspaces().bytes()
                : -1;
    }

    /** The greatest part of a quota that is used in a group; 0 if this node knows of none. */
    private double fullness(GroupId id) {
        if (!(replicas.get(id) instanceof HostedGroup group)) return 0;
        KeyspaceTable table = group.served().state().keyspaces();
        double most = 0;
        for (Keyspace keyspace : table.all()) {
            KeyspaceLimits limits = keyspace.limits();
            most = Math.max(most, part(keyspace.usage().keys(), limits.keysMax()));
            most = Math.max(most, part(keyspace.usage().bytes(), limits.bytesMax()));
            most = Math.max(most, part(table.history().bytes(), limits.historyBytesMax()));
        }
        return most;
    }

    private static double part(long used, long quota) {
        return quota == 0 ? 0 : (double) used / quota;
    }

    private List<KeyspaceSample> keyspaces(KeyspaceMetrics calls) {
        KeyValueMachine first = first().served().state();
        calls.retain(name -> first.keyspaces().named(name).isPresent());
        Set<Integer> homes =
                first.accounts().users().values().stream()
                        .map(User::home)
                        .collect(Collectors.toSet());
        Map<Integer, GroupId> groups = new HashMap<>();
        // The partition that is nearest to a limit stands for its keyspace, or else the largest.
        var larger =
                BinaryOperator.maxBy(
                        Comparator.comparingDouble(this::fullness)
                                .thenComparingLong(this::liveBytes));
        first.directory()
                .locations()
                .forEach(location ->
                        groups.merge(location.keyspace().id(), location.group(), larger));
        List<KeyspaceSample> samples = new ArrayList<>();
        for (Keyspace listed : first.keyspaces().all()) {
            Optional<KeyspaceTable> table =
                    replicas.get(groups.getOrDefault(listed.id(), GroupId.FIRST))
                                    instanceof HostedGroup group
                            ? Optional.of(group.served().state().keyspaces())
                            : Optional.empty();
            Optional<Keyspace> held =
                    table.flatMap(keyspaceTable -> keyspaceTable.live(listed.id()));
            long history = table.map(keyspaceTable -> keyspaceTable.history().bytes()).orElse(0L);
            var sample =
                    new KeyspaceSample(listed.name(), held, history, calls.calls(listed.name()));
            boolean standsOut =
                    sample.calls().isPresent()
                            || held.filter(keyspace ->
                                            keyspace.limits().hasQuota()
                                                    || keyspace.limits().historyBytesMax() > 0
                                                    || homes.contains(keyspace.id()))
                                    .isPresent();
            if (standsOut && samples.size() < Directory.CLUSTER_LOCATIONS_MAX) samples.add(sample);
        }
        return samples;
    }
}
