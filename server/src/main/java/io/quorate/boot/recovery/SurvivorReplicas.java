package io.quorate.boot.recovery;

import io.quorate.adapter.rocks.StoreListener;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.storage.GroupStorage;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.boot.storage.StorageAccess;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.LostGroups;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.digest.ScrubScan;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.replica.digest.CorruptionChecker;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.node.DataDirStatus;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The replicas that a sole survivor has, and which of them can go on. */
final class SurvivorReplicas {

    private static final int SCRUB_STEP_BYTES = 4 << 20;

    final GroupLog first;

    /** Whether the cluster's version can record a group as lost. */
    final boolean recordsLosses;

    /** The logs that go on, group 1 first. */
    final List<GroupLog> logs = new ArrayList<>();

    /** The last index of each log that goes on, by its group. */
    final SortedMap<GroupId, Long> lastEntries = new TreeMap<>();

    /** The groups whose replicas are empty or diverged, and which may have had writes. */
    final SortedSet<GroupId> lost = new TreeSet<>();

    /** The keyspaces whose replicas differ from their lost majority, by the ids of their logs. */
    final SortedMap<GroupId, String> diverged = new TreeMap<>();

    /** The keyspaces whose stores are too damaged to open. */
    final List<String> unopened = new ArrayList<>();

    /**
     * The keyspaces whose stores open, but have a wrong checksum or wrong rows. Reading a whole
     * store takes long, so this is known only where {@link #checkPlacement} needs it.
     */
    final List<String> corrupt = new ArrayList<>();

    /** The keyspaces in which the node had no vote yet. */
    final List<String> notJoined = new ArrayList<>();

    private final NodeStorage storage;

    private SurvivorReplicas(KvdConfig config, NodeStorage storage) {
        this.storage = storage;
        first =
                new GroupLog(
                        GroupId.FIRST, config.consensus().engine(), storage.first().recovered());
        recordsLosses = clusterVersion() >= ClusterVersion.WITH_SAFE_RECOVERY;
        logs.add(first);
        lastEntries.put(GroupId.FIRST, first.last().index());
    }

    /**
     * Opens, reads and closes the replica of each consensus group.
     *
     * @throws StartupException if group 1 has no usable data
     */
    static SurvivorReplicas read(KvdConfig config, NodeStorage storage, StorageAccess access)
            throws IOException, JournalCorruptException, StartupException {
        checkFirstGroup(storage);
        var replicas = new SurvivorReplicas(config, storage);
        var opener =
                new GroupStorage.Opener(
                        config, storage.budgets(), StoreListener.NONE, storage.log(), access);
        for (Roster.Assignment replica : storage.roster().of(config.id()).replicas()) {
            if (!(replica.location().route() instanceof Route.InGroup route)) continue;
            var opened = opener.group(replica, route, storage.roster().firstEpoch(route));
            try (var _ = opened.directories()) {
                replicas.add(replica, route.engine(), opened);
            }
        }
        return replicas;
    }

    private void add(
            Roster.Assignment replica, EngineKind engine, GroupStorage<KeyValueMachine> opened) {
        KeyspaceLocation location = replica.location();
        String keyspace = location.keyspace().name();
        if (opened.directories().wasUnopened()) {
            unopened.add(keyspace);
            return;
        }
        boolean hasDiverged =
                recordsLosses
                        && CorruptionChecker.differsFromMajority(
                                replica.id(),
                                opened.state(),
                                opened.directories().initialSnapshotIndex());
        if (hasDiverged) diverged.put(replica.log(), keyspace);
        else if (usesPlacement() && isCorrupt(opened)) corrupt.add(keyspace);
        var log = new GroupLog(replica.log(), engine, opened.recovered());
        boolean isLost = hasDiverged || hasLostAllEntries(replica, log);
        if (isLost) lost.add(location.group());
        if (isLost && recordsLosses) return;
        lastEntries.put(location.group(), log.last().index());
        if (!log.newestMembers().voters().contains(replica.id())) notJoined.add(keyspace);
        logs.add(log);
    }

    /** Whether a scrub of the running node would find a wrong checksum or wrong rows. */
    private static boolean isCorrupt(GroupStorage<KeyValueMachine> opened) {
        if (opened.directories().whyCorrupt().isPresent()) return true;
        try (ScrubScan scan = opened.state().scrub()) {
            boolean hasMore = true;
            while (hasMore) hasMore = scan.readMore(SCRUB_STEP_BYTES);
            return !scan.matchesDigest();
        } catch (StoreDamagedException damaged) {
            return true;
        }
    }

    /** Whether a replica is empty, although its group may have had writes. */
    private static boolean hasLostAllEntries(Roster.Assignment replica, GroupLog log) {
        return log.last().index() == 0
                && (log.hasHole()
                        || !LostGroups.areMostFounders(replica.location(), List.of(replica.id())));
    }

    /** The cluster version, as far as group 1's log is known to be committed. */
    private int clusterVersion() {
        int version = storage.first().state().clusterVersion();
        for (Entry entry : first.tail()) {
            if (entry.kind() == Entry.Kind.COMMAND
                    && entry.index() <= first.found().acceptedRounds().learned()
                    && CommandCodec.decode(entry.payload()) instanceof Command.RaiseVersion raise)
                version = Math.max(version, raise.version());
        }
        return version;
    }

    private static void checkFirstGroup(NodeStorage storage) throws StartupException {
        if (storage.first().directories().wasUnopened()) {
            throw new StartupException(
                    "group 1: "
                            + storage.first().state().damage().orElseThrow()
                            + ". Run --sole-survivor on another member, or restore a backup"
                            + " (--restore-from)");
        }
        RecoveredState found = storage.first().recovered();
        if (storage.binding().status() instanceof DataDirStatus.Refused(NodeId by)) {
            throw new StartupException(
                    "this node has lost its data directory ("
                            + by
                            + " knows it by another one): run --sole-survivor on a member that has"
                            + " its disk");
        }
        if (found.base().index() > 0 || !found.tail().isEmpty()) return;
        if (found.hole().isEmpty()) throw noDataIn(storage.directory().path());
        throw new StartupException(
                "the store has no entry, and the journal none before its damage: restore a backup"
                        + " (--restore-from)");
    }

    static StartupException noDataIn(Path dataDir) {
        return new StartupException("there is no data in " + dataDir);
    }

    /** Whether the planner has placed a group or a ring, which other nodes may then hold alone. */
    boolean usesPlacement() {
        Directory directory = storage.roster().directory();
        return directory.hasPlacedGroups()
                || (directory.usesPlacement() && !directory.rings().isEmpty());
    }

    /** Throws if the node can take part in a recovery that also keeps other nodes' replicas. */
    void checkPlacement() throws StartupException {
        if (!usesPlacement()) return;
        if (first.newestMembers().ids().size() == 1) {
            // The only member may have a hole, or a group that an earlier run has recorded as lost.
            if (first.hasHole() || storage.roster().directory().replicaSets().isEmpty()) return;
            throw new StartupException(
                    "this node is already the only member: start it as usual. If a placed"
                            + " group then has no leader, run 'kvctl placement recover'");
        }
        boolean isIntact = unopened.isEmpty() && diverged.isEmpty() && corrupt.isEmpty();
        if ((first.hasHole() || !isIntact) && recordsLosses) return;
        throw new StartupException(
                "the cluster uses placement, and the replicas on other nodes would be lost: start"
                        + " all members that are left, and run 'kvctl placement recover'. If that"
                        + " is refused, ask 'kvctl doctor'");
    }
}
