package io.quorate.boot;

import io.quorate.adapter.file.FileDisk;
import io.quorate.adapter.file.FileStates;
import io.quorate.adapter.rocks.RocksStores;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.directory.Home;
import io.quorate.core.engine.Durable;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Promise;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.journal.Append;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalDamaged;
import io.quorate.replica.journal.JournalLimits;
import io.quorate.replica.journal.JournalNewer;
import io.quorate.replica.quorum.RingStore;
import io.quorate.replica.snapshot.ContentHash;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.StateKind;
import io.quorate.replica.snapshot.StateShelf;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Restores a backup into a new cluster, for {@code --restore-from}. Each first member gets the same file and makes the same
 * state from it. Its journal begins right after the state's last entry, as if the node had
 * installed a snapshot. Keys and history stay as they were. The members are those of {@code
 * --initial-cluster}. New revisions and ids are above all that the saved cluster may have used
 * ({@link KeyValueMachine#beginEpoch}).
 *
 * <p>The cluster's id also depends on the snapshot. So members with another file or none belong to
 * another cluster, and so do the nodes of the old cluster, even if they have the same addresses.
 */
final class Restoration {

    /** Change this text whenever {@link KeyValueMachine#beginEpoch} changes what it does. */
    private static final Bytes MADE_OF_IT = Bytes.utf8("revisions and ids begin anew");

    /** Opens the states of a group on the new node's disk. */
    interface Shelves {
        StateShelf open(GroupId group, StateKind kind) throws IOException;
    }

    private final NodeId self;
    private final SavedState saved;
    private final long clusterId;
    private final Shelves shelves;

    /** Where the log of each group begins. */
    private final SortedMap<GroupId, LogId> bases = new TreeMap<>();

    Restoration(NodeId self, SavedState saved, long clusterId, Shelves shelves) {
        this.self = self;
        this.saved = saved;
        this.clusterId = clusterId;
        this.shelves = shelves;
    }

    /**
     * Creates the data directory of a node, which must be empty or missing.
     *
     * @param config in the cluster of {@code --initial-cluster}
     * @throws CannotStart if the file is corrupt or the directory is not empty; nothing has then
     *     changed
     */
    static void run(KvdConfig config, Path file) throws CannotStart {

        try (SavedState saved = SavedState.open(file)) {
            Bytes beginning = beginning(saved.name());
            long clusterId = clusterId(config.cluster().id(), beginning);
            DataDirectory.makeFilled(
                    config.node().dataDir(),
                    config.id(),
                    clusterId,
                    config.consensus().engine(),
                    beginning,
                    (journal, store) -> fill(config, saved, clusterId, journal, store));
        } catch (SavedState.NotSound | DataDirectoryRefused refused) {
            throw new CannotStart(refused.getMessage(), refused);
        } catch (IOException failed) {
            throw new CannotStart("cannot restore " + file + ": " + failed, failed);
        }
    }

    /**
     * Names the initial content of a cluster: the snapshot, and what this release makes of it.
     * Members whose releases make something else of the same file do not accept each other.
     */
    private static Bytes beginning(Bytes snapshot) {
        var hash = new ContentHash();
        hash.add(MADE_OF_IT);
        hash.add(snapshot);
        return hash.take();
    }

    /**
     * The id of a cluster that begins with a backup.
     *
     * @param plain the id that the same settings give without one
     * @param beginning the name of the initial content, which is in each member's identity
     */
    static long clusterId(long plain, Bytes beginning) {
        var hash = new ContentHash();
        hash.add(ByteBuffer.allocate(Long.BYTES).putLong(0, plain));
        hash.add(beginning);
        return ByteBuffer.wrap(hash.take().toArray()).getLong();
    }

    private static void fill(
            KvdConfig config, SavedState saved, long clusterId, Path journal, Path store)
            throws IOException {
        Path dataDir = config.node().dataDir();
        Shelves shelves =
                (group, kind) -> {
                    Path states = group.isFirst() ? store : Roster.states(dataDir, group);
                    var stores = new RocksStores(states, Storage.storeLimits(config));
                    return StateShelf.open(FileStates.open(states), stores, kind);
                };
        var restoration = new Restoration(config.id(), saved, clusterId, shelves);
        Roster roster = restoration.restoreStates();
        if (!roster.directory().homes().isEmpty()) roster.write(dataDir);
        restoration.beginJournal(FileDisk.open(journal), Storage.journalLimits(config));
    }

    /** Restores the states of all groups and rings. Returns what the node has to hold. */
    Roster restoreStates() throws IOException {
        try (StateShelf shelf = shelves.open(GroupId.FIRST, StateKind.KEY_VALUE)) {
            KeyValueMachine first = restoreState(saved.first(), shelf);
            List<Home> homes = first.directory().homes();
            saved.requireAll(homes);
            for (Home home : homes) {
                Optional<Manifest> part = saved.next();
                if (part.isEmpty()) delete(home, first, shelf);
                else if (home.ring().isPresent()) restoreRing(home, part.get());
                else restore(home, part.get());
            }
            saved.requireEnd();
            bases.put(GroupId.FIRST, first.applied());
            return new Roster(first.directory(), first.epoch());
        }
    }

    private void restore(Home home, Manifest part) throws IOException {
        try (StateShelf shelf = shelves.open(home.group(), StateKind.KEY_VALUE)) {
            bases.put(home.group(), restoreState(part, shelf).applied());
        }
    }

    /** Each member gets the saved replica's rows. The new replicas then take new seats. */
    private void restoreRing(Home home, Manifest part) throws IOException {
        GroupId ring = home.group();
        try (StateShelf shelf = shelves.open(ring, StateKind.RING)) {
            saved.putOn(shelf, part);
            if (!RingStore.restore(shelf.live(), home.ring().orElseThrow(), self) || !shelf.flush())
                throw noRoom();
            if (shelf.durableApplied().index() > 0) bases.put(ring, shelf.durableApplied());
        }
    }

    /** Repeats the deletion that came after the snapshot of group 1. */
    private static void delete(Home home, KeyValueMachine first, StateShelf shelf)
            throws IOException {
        Bytes command = CommandCodec.encode(new Command.DeleteKeyspace(home.keyspace().id()));
        Entry entry = Entry.command(first.applied().term(), first.applied().index() + 1, command);
        if (first.apply(List.of(entry)).isEmpty() || !shelf.flush()) throw noRoom();
    }

    /** Restores the current part in a new epoch, without the members of the old cluster. */
    private KeyValueMachine restoreState(Manifest part, StateShelf shelf) throws IOException {
        saved.putOn(shelf, part);
        var state = new KeyValueMachine(shelf.live(), 0);
        if (!state.beginEpoch(clusterId) || !shelf.flush()) throw noRoom();
        return state;
    }

    private static IOException noRoom() {
        return new IOException("the disk has no room for it");
    }

    /**
     * Each group's log begins with the record that everything up to the state's last entry is in
     * the state.
     */
    void beginJournal(Disk disk, JournalLimits limits) throws IOException {
        try (Journal journal = Journal.open(disk, limits)) {
            journal.write(
                    bases.entrySet().stream()
                            .map(of -> begin(of.getKey(), of.getValue()))
                            .toList());
        } catch (JournalDamaged | JournalNewer impossible) {
            throw new IOException("the new journal: " + impossible.getMessage());
        }
    }

    /** Where the log of each restored group begins. */
    SortedMap<GroupId, LogId> bases() {
        return bases;
    }

    private static Append begin(GroupId group, LogId base) {
        var promise = new Promise(base.term(), Optional.empty());
        return new Append(group, List.of(new Durable.Promised(promise), new Durable.Rebased(base)));
    }
}
