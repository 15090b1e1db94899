package io.quorate.simulation.world;

import io.quorate.boot.recovery.BackupFiles;
import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.Store;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.storage.MemoryStates;
import io.quorate.replica.storage.SnapshotContents;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateKind;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.node.SimulatedStorage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The file that {@code kvctl snapshot save} would write. Each keyspace comes from any node that can
 * give it, even from one that lags or is cut off.
 *
 * @param version of the saved directory
 * @param indexes the last saved entry of each consensus group
 * @param ringWrites the saved writes of each ring, by their numbers
 * @param hasWholeTxns whether it has all parts of each transaction across groups or none
 */
public record SimulatedBackup(
        Bytes file,
        long version,
        Map<GroupId, Long> indexes,
        Map<GroupId, BitSet> ringWrites,
        boolean hasWholeTxns) {

    /** Empty if a node that is asked has no healthy state, or a run with groups has none now. */
    public static Optional<SimulatedBackup> of(
            SimulatedGroups groups, SimulatedCluster cluster, SplittableRandom random) {
        try {
            return save(groups, cluster, random);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static Optional<SimulatedBackup> save(
            SimulatedGroups groups, SimulatedCluster cluster, SplittableRandom random)
            throws IOException {
        SimulatedHost first = cluster.anyHost(random);
        if (!isHealthy(first, GroupId.FIRST)) return Optional.empty();
        Directory directory = first.replica(GroupId.FIRST).orElseThrow().state().directory();
        if (groups.first().world().swarm().hasGroups() && directory.locations().isEmpty())
            return Optional.empty();
        SortedMap<GroupId, SimulatedHost> sources = new TreeMap<>(Map.of(GroupId.FIRST, first));
        for (KeyspaceLocation home : directory.locations()) {
            GroupId id = home.group();
            Optional<SimulatedHost> source =
                    cluster.shuffled(random).stream()
                            .filter(host ->
                                    home.ring().isEmpty()
                                            ? isHealthy(host, id)
                                            : groups.ring(id).node(host).givesSnapshots())
                            .findFirst();
            if (source.isEmpty()) return Optional.empty();
            sources.put(id, source.get());
        }
        SortedMap<GroupId, byte[]> parts = new TreeMap<>();
        Map<GroupId, Long> indexes = new TreeMap<>();
        Map<GroupId, SnapshotContents> contents = new TreeMap<>();
        Map<GroupId, BitSet> ringWrites = new TreeMap<>();
        for (var source : sources.entrySet()) {
            GroupId id = source.getKey();
            Optional<SimulatedReplica> replica = source.getValue().replica(id);
            Optional<byte[]> part;
            if (replica.isPresent()) {
                part = part(replica.get().store(), StateKind.KEY_VALUE);
                indexes.put(id, replica.get().state().applied().index());
                contents.put(id, SnapshotContents.of(replica.get().state()));
            } else {
                SimulatedRing.Node node = groups.ring(id).node(source.getValue());
                part = part(node.store(), StateKind.RING);
                groups.ring(id).checks().saved(node);
                ringWrites.put(id, groups.ring(id).checks().writesIn(node));
            }
            if (part.isEmpty()) return Optional.empty();
            parts.put(id, part.get());
        }
        byte[] file = parts.size() == 1 ? parts.get(GroupId.FIRST) : BackupFiles.ofGroups(1, parts);
        return Optional.of(
                new SimulatedBackup(
                        Bytes.wrap(file),
                        directory.version(),
                        indexes,
                        ringWrites,
                        SnapshotContents.torn(contents).isEmpty()));
    }

    private static boolean isHealthy(SimulatedHost host, GroupId group) {
        return host.isUp()
                && host.replica(group).filter(its -> its.state().applied().index() > 0).isPresent()
                && !host.storage().states(group).wasCorrupt();
    }

    /** A snapshot flushes its store. Taking it from a copy leaves the run as it is. */
    private static Optional<byte[]> part(Store store, StateKind kind) throws IOException {
        var aside = new MemoryStates(0);
        try (StateDirectories shelf = StateDirectories.open(aside, aside, kind)) {
            ((MemoryStore) shelf.live()).copyFrom((MemoryStore) store);
            Optional<Manifest> taken = shelf.takeSnapshot();
            return taken.isEmpty()
                    ? Optional.empty()
                    : Optional.of(BackupFiles.backup(shelf, taken.get()));
        }
    }

    /** Of the cluster that restores a backup. */
    static long clusterId(World world) {
        return world.randomness().of("cluster id").nextLong();
    }

    /** Restores all first members, and then cuts their power. Returns the bases of their logs. */
    public Map<GroupId, LogId> restore(SimulatedCluster cluster, World world) {
        Set<Directory> directories = new LinkedHashSet<>();
        Map<GroupId, LogId> bases = new TreeMap<>();
        for (SimulatedHost host : cluster.hosts()) {
            SimulatedStorage storage = host.storage();
            BackupFiles.Restored restored =
                    BackupFiles.restore(
                            file,
                            host.id(),
                            host.firstMembers(),
                            clusterId(world),
                            group -> storage.states(group).files(),
                            storage.disk(),
                            world.swarm().journal());
            storage.store(restored.directory());
            storage.losePower();
            directories.add(restored.directory());
            restored.bases()
                    .forEach((group, base) ->
                            InvariantViolation.require(
                                    bases.computeIfAbsent(group, _ -> base).equals(base),
                                    "%s restores %s to %s",
                                    host.id(),
                                    group,
                                    base));
        }
        InvariantViolation.require(
                directories.size() == 1, "restored members begin with %s", directories);
        return bases;
    }
}
