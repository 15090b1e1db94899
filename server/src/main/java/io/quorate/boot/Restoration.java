package io.quorate.boot;

import io.quorate.adapter.file.FileDisk;
import io.quorate.adapter.file.FileStates;
import io.quorate.adapter.rocks.RocksLimits;
import io.quorate.adapter.rocks.RocksStores;
import io.quorate.core.Bytes;
import io.quorate.core.engine.Durable;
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
import io.quorate.replica.snapshot.ContentHash;
import io.quorate.replica.snapshot.StateDisk;
import io.quorate.replica.snapshot.StateShelf;
import io.quorate.replica.snapshot.Stores;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Begins a new cluster with a saved state. Each first member gets the same file and makes the same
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

    private final JournalLimits journalLimits;
    private final RocksLimits storeLimits;

    private Restoration(JournalLimits journalLimits, RocksLimits storeLimits) {
        this.journalLimits = journalLimits;
        this.storeLimits = storeLimits;
    }

    /**
     * Creates the data directory of a node, which must be empty or missing.
     *
     * @param config in the cluster of {@code --initial-cluster}
     * @throws CannotStart if the file is damaged or the directory is not empty; nothing has then
     *     changed
     */
    static void run(KvdConfig config, Path file) throws CannotStart {
        var restoration =
                new Restoration(Storage.journalLimits(config), Storage.storeLimits(config));
        try (SavedState saved = SavedState.open(file)) {
            Bytes beginning = beginning(saved.manifest().id());
            long clusterId = clusterId(config.cluster().id(), beginning);
            DataDirectory.makeFilled(
                    config.node().dataDir(),
                    config.id(),
                    clusterId,
                    beginning,
                    (journal, store) -> restoration.fill(saved, clusterId, journal, store));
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
     * The id of a cluster that begins with a saved state.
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

    private void fill(SavedState saved, long clusterId, Path journal, Path store)
            throws IOException {
        var stores = new RocksStores(store, storeLimits);
        LogId base = restoreState(saved, clusterId, FileStates.open(store), stores);
        try {
            beginJournal(FileDisk.open(journal), journalLimits, base);
        } catch (JournalDamaged | JournalNewer impossible) {
            throw new IOException("the new journal: " + impossible.getMessage());
        }
    }

    /** Restores the state in a new epoch, without the members of the old cluster. */
    static LogId restoreState(SavedState saved, long clusterId, StateDisk disk, Stores stores)
            throws IOException {
        try (StateShelf shelf = StateShelf.open(disk, stores)) {
            saved.putOn(shelf);
            var state = new KeyValueMachine(shelf.live());
            if (!state.beginEpoch(clusterId) || !shelf.flush()) {
                throw new IOException("the disk has no room for it");
            }
            return state.applied();
        }
    }

    /**
     * The journal begins with the record that everything up to the state's last entry is in the
     * state.
     */
    static void beginJournal(Disk disk, JournalLimits limits, LogId base)
            throws IOException, JournalDamaged, JournalNewer {
        try (Journal journal = Journal.open(disk, limits)) {
            var promise = new Promise(base.term(), Optional.empty());
            journal.write(
                    List.of(
                            new Append(
                                    GroupId.FIRST,
                                    List.of(
                                            new Durable.Promised(promise),
                                            new Durable.Rebased(base)))));
        }
    }
}
