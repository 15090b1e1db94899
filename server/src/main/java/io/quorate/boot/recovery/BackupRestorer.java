package io.quorate.boot.recovery;

import static io.quorate.boot.recovery.BackupReader.diskFull;

import io.quorate.adapter.file.FileDisk;
import io.quorate.adapter.file.FileStateDisk;
import io.quorate.adapter.rocks.RocksStores;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.storage.DataDirectory;
import io.quorate.boot.storage.DataDirectoryException;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.boot.storage.RosterFile;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.BigEndian;
import io.quorate.core.store.RowWriter;
import io.quorate.replica.dynamo.RingStore;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.GroupAppend;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.journal.JournalLimits;
import io.quorate.replica.journal.JournalVersionException;
import io.quorate.replica.snapshot.ContentHash;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.storage.SnapshotContents;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateKind;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Restores a backup into a new cluster, for {@code --restore-from}. Each member in {@code
 * --initial-cluster} gets the same backup file and builds the same state from it. Its journal
 * begins right after the state's last entry, as if it had installed a snapshot. Keys and history
 * stay as they were. New revisions and ids are above all that the old cluster may have used ({@link
 * KeyValueMachine#beginEpoch}).
 *
 * <p>The new cluster's id also depends on the backup. So a node started with a different backup, or
 * with none, belongs to another cluster. So do the old cluster's nodes, even at the same addresses.
 */
final class BackupRestorer {

    private static final Logger LOG = LoggerFactory.getLogger(BackupRestorer.class);

    /**
     * A text that is hashed into a restored cluster's id. Change this text whenever {@link
     * KeyValueMachine#beginEpoch} changes behavior. Nodes whose releases restore a backup
     * differently then get different cluster ids, and reject each other.
     */
    private static final Bytes RESTORE_SEMANTICS =
            Bytes.utf8("revisions, ids and the secrets of rings begin anew");

    /** Opens the directory of a group's stores on the new node's disk. */
    interface StateOpener {
        StateDirectories open(GroupId group, StateKind kind) throws IOException;
    }

    /** The backup may be sound, but the flags of the restore do not fit it. */
    static final class InvalidFlagsException extends IOException {

        private static final long serialVersionUID = 1L;

        private InvalidFlagsException(String why) {
            super(why);
        }
    }

    /**
     * What a backup says about the cluster that it was taken from.
     *
     * @param members {@link Members#NONE} if the backup does not name them
     * @param revision that of group 1
     */
    record Source(Members members, Directory directory, long revision, boolean hasUsers) {}

    private final NodeId self;
    private final BackupReader backup;
    private final long clusterId;
    private final StateOpener stateOpener;

    private Members founders;
    private Optional<Source> source = Optional.empty();

    /** Each group's new revision is above this: the operator's floor, and the backup's own mark. */
    private long floor;

    /** The keyspaces whose history is left out. The default keyspace stands for all of group 1. */
    private final SortedSet<String> withoutHistory;

    /** The last entry of each restored state. The group's new log begins after it. */
    private final SortedMap<GroupId, LogId> bases = new TreeMap<>();

    /**
     * A summary of each group's snapshot in the backup. Comparing them reveals cross-group
     * transactions that were saved in only some of their groups.
     */
    private final SortedMap<GroupId, SnapshotContents> saved = new TreeMap<>();

    /**
     * {@code founders} are the new cluster's first members; {@link Members#NONE} stands for those
     * of the backup. {@code floor} is the operator's.
     */
    BackupRestorer(
            NodeId self,
            Members founders,
            BackupReader backup,
            long clusterId,
            long floor,
            SortedSet<String> withoutHistory,
            StateOpener stateOpener) {
        this.floor = floor;
        this.withoutHistory = withoutHistory;
        this.founders = founders;
        this.self = self;
        this.backup = backup;
        this.clusterId = clusterId;
        this.stateOpener = stateOpener;
    }

    /**
     * Creates a node's data directory from a backup. The directory must be empty or missing.
     *
     * @param config the configuration, with the cluster id computed from {@code --initial-cluster}
     * @throws StartupException if the file is corrupt or the directory is not empty; nothing has
     *     then changed
     */
    static void run(KvdConfig config, Path file) throws StartupException {
        try (BackupReader backup = BackupReader.open(file)) {
            Bytes restoreId = restoreId(backup.name(), config.cluster());
            long clusterId = clusterId(config.cluster().id(), restoreId);
            DataDirectory.createWithContent(
                    config.node().dataDir(),
                    config.id(),
                    clusterId,
                    config.consensus().engine(),
                    restoreId,
                    (journal, store) -> fill(config, backup, clusterId, journal, store));
        } catch (BackupReader.InvalidBackupException
                | InvalidFlagsException
                | DataDirectoryException refused) {
            throw new StartupException(refused.getMessage(), refused);
        } catch (IOException failed) {
            throw new StartupException("cannot restore " + file + ": " + failed, failed);
        }
    }

    /**
     * Identifies a restored cluster's initial state: a hash of the snapshot and this release's
     * restore rules. If two releases restore the same file differently, their nodes get different
     * ids and refuse to form a cluster. So do nodes whose flags for the restore differ.
     */
    private static Bytes restoreId(Bytes snapshot, KvdConfig.Cluster flags) {
        Bytes id = ContentHash.of(RESTORE_SEMANTICS, snapshot);
        if (flags.revisionFloor() != 0)
            id =
                    ContentHash.of(
                            id, new RowWriter(Long.BYTES).fixedLong(flags.revisionFloor()).done());
        for (String keyspace : flags.restoreWithoutHistory())
            id = ContentHash.of(id, Bytes.utf8(keyspace));
        return id;
    }

    /**
     * The id of a cluster that is restored from a backup.
     *
     * @param plain the cluster id that the same settings would give without a backup
     * @param restoreId identifies the restored state; each member keeps it in its identity file
     */
    static long clusterId(long plain, Bytes restoreId) {
        Bytes plainId = new RowWriter(Long.BYTES).fixedLong(plain).done();
        return BigEndian.getLong(ContentHash.of(plainId, restoreId), 0);
    }

    private static void fill(
            KvdConfig config, BackupReader backup, long clusterId, Path journal, Path store)
            throws IOException {
        Path dataDir = config.node().dataDir();
        StateOpener stateOpener =
                (group, kind) -> {
                    Path states = group.isFirst() ? store : RosterFile.statePath(dataDir, group);
                    var stores = new RocksStores(states, NodeStorage.storeLimits(config));
                    return StateDirectories.open(FileStateDisk.open(states), stores, kind);
                };
        var restorer =
                new BackupRestorer(
                        config.id(),
                        config.firstMembers(),
                        backup,
                        clusterId,
                        config.cluster().revisionFloor(),
                        config.cluster().restoreWithoutHistory(),
                        stateOpener);
        RosterFile roster = restorer.restoreStates();
        if (!roster.directory().locations().isEmpty()) roster.write(dataDir);
        restorer.createJournal(FileDisk.open(journal), NodeStorage.journalLimits(config));
    }

    /** Restores this node's groups and rings. Returns the roster file, which lists them. */
    RosterFile restoreStates() throws IOException {
        return restoreStates(location -> location.replicaOn(self).isPresent());
    }

    /** Restores the groups of all founders, and so reads every byte that any of them would. */
    Source restoreAllStates() throws IOException {
        restoreStates(_ -> true);
        return source.orElseThrow();
    }

    private RosterFile restoreStates(Predicate<KeyspaceLocation> isHeld) throws IOException {
        try (StateDirectories directories = stateOpener.open(GroupId.FIRST, StateKind.KEY_VALUE)) {
            KeyValueMachine first =
                    restoreState(
                            GroupId.FIRST, Keyspaces.DEFAULT_NAME, backup.first(), directories);
            List<KeyspaceLocation> locations = first.directory().locations();
            backup.requireAllGroups(locations);
            requireRoom(first.directory());
            requireHistories(first.directory());
            backup.requireContent(locations.stream().filter(isHeld).toList());
            for (KeyspaceLocation location : locations) {
                Optional<Manifest> part = backup.next();
                if (part.isEmpty()) delete(location, first, directories);
                else if (location.ring().isPresent()) restoreRing(location, part.get());
                else if (isHeld.test(location)) restore(location, part.get());
                else backup.skipPart(part.get());
            }
            backup.requireEnd();
            bases.put(GroupId.FIRST, first.applied());
            warnOperator(first);
            return new RosterFile(first.directory(), first.epoch());
        }
    }

    /** Every node checks all founders, so that none starts a cluster that another refuses. */
    private void requireRoom(Directory directory) throws IOException {
        for (NodeId node : founders.ids()) {
            int held = new Roster(directory, node).replicas().size();
            if (held > Directory.LOCATIONS_MAX)
                throw new InvalidFlagsException(
                        node
                                + " would hold "
                                + held
                                + " groups, and the most is "
                                + Directory.LOCATIONS_MAX
                                + ": restore on more members");
        }
    }

    private void requireHistories(Directory directory) throws IOException {
        for (String name : withoutHistory) {
            if (name.equals(Keyspaces.DEFAULT_NAME)
                    || directory
                            .named(name)
                            .filter(location -> location.ring().isEmpty())
                            .isPresent()) continue;
            throw new InvalidFlagsException(
                    "--restore-without-history names '"
                            + name
                            + "', which has no group of its own in the backup:"
                            + " 'default' stands for all keyspaces of group 1");
        }
    }

    private void warnOperator(KeyValueMachine first) {
        if (!withoutHistory.isEmpty())
            LOG.warn(
                    "restored {} without history: no earlier revision can be read or watched",
                    String.join(", ", withoutHistory));
        tornWarning().ifPresent(LOG::warn);
        if (!first.accounts().users().isEmpty())
            LOG.warn(
                    "the users and rights are those of the backup: API keys, certificates,"
                            + " passwords and rights that were revoked since are valid again."
                            + " Revoke them once more");
        if (!first.accounts().isEnabled())
            LOG.warn(
                    "users are off in the backup, so the cluster is open, unless its members have"
                            + " --require-users on: run 'kvctl auth enable' if it had users");
    }

    /** After the restore: a warning if some transactions across groups are not whole. */
    Optional<String> tornWarning() {
        var torn = new StringJoiner(", ");
        for (GroupId group : SnapshotContents.torn(saved)) {
            var name =
                    source.orElseThrow()
                            .directory()
                            .find(group)
                            .map(location -> location.keyspace().name());
            torn.add(name.map(it -> "keyspace '" + it + "'").orElse("the keyspaces of group 1"));
        }
        String warning = "the backup has only parts of some transactions across groups: check ";
        return torn.length() == 0 ? Optional.empty() : Optional.of(warning + torn);
    }

    private void restore(KeyspaceLocation location, Manifest part) throws IOException {
        GroupId group = location.group();
        try (StateDirectories directories = stateOpener.open(group, StateKind.KEY_VALUE)) {
            bases.put(
                    group,
                    restoreState(group, location.keyspace().name(), part, directories).applied());
        }
    }

    /** Restores a quorum keyspace, with a new replica set. Every member gets all saved rows. */
    private void restoreRing(KeyspaceLocation location, Manifest part) throws IOException {
        GroupId ring = location.group();
        try (StateDirectories directories = stateOpener.open(ring, StateKind.RING)) {
            backup.installPart(directories, part);
            if (!RingStore.restore(directories.live(), location.ring().orElseThrow(), self)
                    || !directories.flush()) throw diskFull();
            if (directories.durableApplied().index() > 0)
                bases.put(ring, directories.durableApplied());
        }
    }

    /**
     * Deletes a keyspace that the restored group 1 lists but the backup lacks. Such a keyspace was
     * deleted while the backup ran, after group 1's snapshot was taken.
     */
    private static void delete(
            KeyspaceLocation location, KeyValueMachine first, StateDirectories directories)
            throws IOException {
        Bytes command = CommandCodec.encode(new Command.DeleteKeyspace(location.keyspace().id()));
        Entry entry = Entry.command(first.applied().term(), first.applied().index() + 1, command);
        if (first.apply(List.of(entry)).isEmpty() || !directories.flush()) throw diskFull();
    }

    /** Restores a group from its part of the backup, in a new epoch and without the old members. */
    private KeyValueMachine restoreState(
            GroupId group, String keyspace, Manifest part, StateDirectories directories)
            throws IOException {
        try {
            if (withoutHistory.contains(keyspace))
                backup.installPartWithoutHistory(directories, part);
            else backup.installPart(directories, part);
        } catch (BackupReader.DamagedPartException damaged) {
            throw damaged.namingWayOut(keyspace);
        }
        var state = new KeyValueMachine(directories.live(), 0);
        saved.put(group, SnapshotContents.of(state));
        if (group.isFirst()) readSource(state);
        floor = Math.max(floor, state.revisionMarks().ofCluster(state.revision()));
        if (!state.beginEpoch(clusterId, founders, floor) || !directories.flush()) throw diskFull();
        return state;
    }

    /** Reads group 1 before its new epoch drops the members and the sites. */
    private void readSource(KeyValueMachine first) {
        Members members = first.members().map(Members::founders).orElse(Members.NONE);
        boolean hasUsers = first.accounts().isEnabled();
        source = Optional.of(new Source(members, first.directory(), first.revision(), hasUsers));
        if (founders.isEmpty())
            founders =
                    members.isEmpty()
                            ? Members.withoutAddresses(List.of(self), List.of())
                            : members;
    }

    /** Creates the journal. Each group's log starts right after its restored state's last entry. */
    void createJournal(Disk disk, JournalLimits limits) throws IOException {
        try (Journal journal = Journal.open(disk, limits)) {
            journal.write(bases.keySet().stream().map(this::initialRecords).toList());
        } catch (JournalCorruptException | JournalVersionException impossible) {
            throw new IOException("the new journal: " + impossible.getMessage());
        }
    }

    /** Where the log of each restored group begins. */
    SortedMap<GroupId, LogId> bases() {
        return bases;
    }

    private GroupAppend initialRecords(GroupId group) {
        LogId base = bases.get(group);
        var hardState = new HardState(base.term(), Optional.empty());
        return new GroupAppend(
                group,
                List.of(new JournalRecord.Promised(hardState), new JournalRecord.Rebased(base)));
    }
}
