package io.quorate.boot;

import io.quorate.adapter.file.FileDisk;
import io.quorate.adapter.file.FileStates;
import io.quorate.adapter.rocks.RocksLimits;
import io.quorate.adapter.rocks.RocksStores;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Recovered;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Footing;
import io.quorate.replica.journal.Expected;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalDamaged;
import io.quorate.replica.journal.JournalLimits;
import io.quorate.replica.journal.JournalNewer;
import io.quorate.replica.snapshot.StateShelf;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Optional;

/**
 * The opened and checked data directory, journal and first store of a node.
 *
 * @param ties as it is on the disk when the node starts
 * @param roster as it is on the disk when the node starts
 * @param recovered what the engine begins with
 */
record Storage(
        DataDirectory directory,
        Ties ties,
        Roster roster,
        Budgets budgets,
        Journal journal,
        StateShelf shelf,
        RocksStores stores,
        KeyValueMachine state,
        Recovered recovered) {

    private static final Logger LOG = LoggerFactory.getLogger(Storage.class);

    /**
     * The largest batch of the journal. In small segments it is a part of the segment, but always
     * large enough for a command.
     */
    static final int BATCH_BYTES_MAX = 8 << 20;

    /**
     * Opens the data directory, the journal and the store.
     *
     * @param listener learns how long the store takes
     * @throws CannotStart if that fails; nothing is then open, and nothing of another node was
     *     changed
     */
    static Storage open(KvdConfig config, StoreListener listener) throws CannotStart {
        DataDirectory directory;
        try {
            directory =
                    DataDirectory.open(
                            config.node().dataDir(),
                            config.id(),
                            config.cluster().id(),
                            config.consensus().engine());
        } catch (DataDirectoryRefused refused) {
            throw new CannotStart(refused.getMessage(), refused);
        }
        try {
            return open(directory, config, listener);
        } catch (JournalDamaged | JournalNewer | IOException refused) {
            close(directory);
            throw new CannotStart(refused.getMessage(), refused);
        }
    }

    private static Storage open(DataDirectory directory, KvdConfig config, StoreListener listener)
            throws IOException, JournalDamaged, JournalNewer {
        // An earlier process may have renamed the roster, and ended before that was durable.
        SealedFile.syncDirectory(directory.path());
        Optional<Ties> known = Ties.read(directory.path());
        Roster roster = Roster.read(directory.path());
        Journal journal =
                Journal.open(
                        FileDisk.open(directory.journal()),
                        journalLimits(config),
                        expected(known, directory.knownPeers(), roster));
        try {
            journal.enroll(roster.directory());
            Budgets budgets = Budgets.of(config);
            var stores = new RocksStores(directory.store(), budgets.stores(), listener);
            StateShelf shelf = StateShelf.open(FileStates.open(directory.store()), stores);
            var state = new KeyValueMachine(shelf.live(), budgets.shares().cache());
            try {
                Members members = state.members().orElse(config.firstMembers());
                Recovered recovered =
                        GroupStorage.Log.in(journal, config.id())
                                .after(GroupId.FIRST, state.applied(), members);
                if (recovered.hole().isPresent()) journal.holes().forEach(LOG::error);
                Ties ties = tie(known, directory, journal);
                return new Storage(
                        directory, ties, roster, budgets, journal, shelf, stores, state, recovered);
            } catch (IOException | JournalDamaged refused) {
                shelf.close();
                throw refused;
            }
        } catch (IOException | JournalDamaged refused) {
            journal.close();
            throw refused;
        }
    }

    /** A node that has met a peer or held a second group must have had a journal. */
    private static Expected expected(Optional<Ties> known, KnownPeers met, Roster roster) {
        if (known.isPresent()) return new Expected.Journal(known.get().journal());
        boolean isNew = met.isEmpty() && roster.directory().last().isFirst();
        return isNew ? new Expected.Anything() : new Expected.Something();
    }

    /**
     * A node that has never met a peer has promised nothing. So it is new, even if another release
     * created its directory.
     */
    private static Ties tie(Optional<Ties> known, DataDirectory directory, Journal journal)
            throws IOException {
        if (known.isPresent()) return known.get();
        Footing footing = directory.knownPeers().isEmpty() ? new Footing.New() : new Footing.Sure();
        var ties = new Ties(journal.identity(), footing);
        ties.write(directory.path());
        return ties;
    }

    static JournalLimits journalLimits(KvdConfig config) {
        int segmentBytes = Math.toIntExact(config.storage().journalSegmentBytes());
        return new JournalLimits(segmentBytes, Math.min(BATCH_BYTES_MAX, segmentBytes / 4));
    }

    static RocksLimits storeLimits(KvdConfig config) {
        return new RocksLimits(
                config.storage().storeCacheBytes(),
                config.storage().storeMemtableBytes(),
                RocksLimits.DEFAULT.backgroundJobs(),
                Descriptors.ofProcess().storeFiles(1));
    }

    /** Closes the state and the directory. The journal's thread closes the journal. */
    void close() throws IOException {
        shelf.close();
        directory.close();
    }

    private static void close(DataDirectory directory) throws CannotStart {
        try {
            directory.close();
        } catch (IOException e) {
            throw new CannotStart("cannot close " + directory.path() + ": " + e, e);
        }
    }
}
