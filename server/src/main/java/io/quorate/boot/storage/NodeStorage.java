package io.quorate.boot.storage;

import io.quorate.adapter.rocks.RocksLimits;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.StartupException;
import io.quorate.core.CloseGuard;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.ExpectedJournal;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.journal.JournalLimits;
import io.quorate.replica.journal.JournalVersionException;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.replica.standby.PromotionState;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A node's storage, opened and checked: its data directory, its journal, and the store of group 1.
 *
 * @param binding which journal belongs to the data directory, as read at startup
 * @param roster the consensus groups and quorum keyspaces to host, as read at startup
 * @param promotion the node's Paxos state for promoting a standby site, as read at startup
 * @param log reads each group's log, after applying any pending site promotion to it; valid only
 *     until the journal's thread starts
 * @param first the data of group 1
 */
public record NodeStorage(
        DataDirectory directory,
        JournalBinding binding,
        RosterFile roster,
        PromotionState promotion,
        ResourceBudgets budgets,
        Journal journal,
        GroupStorage.LogSource log,
        GroupStorage<KeyValueMachine> first) {

    private static final Logger LOG = LoggerFactory.getLogger(NodeStorage.class);

    /**
     * The most bytes in one journal write. If a quarter of a segment file is smaller than this,
     * that quarter is the limit. Even then, any command fits in one write.
     */
    static final int BATCH_BYTES_MAX = 8 << 20;

    /** Why the storage is opened. A recovery accepts damage that keeps a node from serving. */
    public enum Purpose {
        SERVING,
        RECOVERY
    }

    /** Opens the storage for {@code --sole-survivor}, with the whole process's memory. */
    public static NodeStorage open(KvdConfig config, StoreListener listener)
            throws StartupException {
        return open(config, MemoryBudget.ofProcess(), listener, Purpose.RECOVERY);
    }

    /**
     * Opens the data directory, the journal and the store. The store's timings go to {@code
     * listener}. On failure, nothing stays open, and another node's data is never changed.
     */
    public static NodeStorage open(KvdConfig config, MemoryBudget memory, StoreListener listener)
            throws StartupException {
        return open(config, memory, listener, Purpose.SERVING);
    }

    private static NodeStorage open(
            KvdConfig config, MemoryBudget memory, StoreListener listener, Purpose purpose)
            throws StartupException {
        try {
            Path path = config.node().dataDir();
            EngineKind engine = config.consensus().engine();
            var directory = DataDirectory.open(path, config.id(), config.cluster().id(), engine);
            try (var guard = new CloseGuard(directory::close)) {
                return guard.keep(
                        open(directory, config, memory, listener, purpose, StorageAccess.WRITE));
            }
        } catch (JournalCorruptException | JournalVersionException | IOException refused) {
            throw new StartupException(refused);
        }
    }

    /**
     * Opens the storage as a {@linkplain StorageAccess#DRY_RUN dry run}. The caller has {@linkplain
     * DataDirectory#lockToRead locked} the directory, and {@code config} names its {@code owner}.
     */
    public static NodeStorage dryRun(KvdConfig config, IdentityFile owner, Purpose purpose)
            throws IOException, JournalCorruptException, JournalVersionException {
        var directory = DataDirectory.openToRead(config.node().dataDir(), owner);
        return open(
                directory,
                config,
                MemoryBudget.ofProcess(),
                StoreListener.NONE,
                purpose,
                StorageAccess.DRY_RUN);
    }

    private static NodeStorage open(
            DataDirectory directory,
            KvdConfig config,
            MemoryBudget memory,
            StoreListener listener,
            Purpose purpose,
            StorageAccess access)
            throws IOException, JournalCorruptException, JournalVersionException {
        // Fsync first: an earlier process may have crashed after replacing the roster file (the
        // list of groups), before the rename was durable.
        access.fsync(directory.path());
        Optional<JournalBinding> known = JournalBinding.read(directory.path());
        RosterFile roster = RosterFile.read(directory.path(), config.id());
        PromotionState promotion = PromotionFile.read(directory.path());
        Disk disk = access.journal(directory.journal());
        var expected = expectedJournal(known, directory.knownPeers(), roster);
        Journal journal =
                purpose == Purpose.RECOVERY && directory.knownPeers().isEmpty()
                        ? Journal.openWithDamagedEnd(disk, journalLimits(config), expected)
                        : Journal.open(disk, journalLimits(config), expected);
        journal.warnings().forEach(LOG::warn);
        try (var ofJournal = new CloseGuard(journal::close)) {
            journal.registerGroups(roster.of(config.id()));
            ResourceBudgets budgets = ResourceBudgets.of(config, memory);
            var log =
                    new StartupLogs(
                            journal,
                            logSource(promotion, config, roster, journal),
                            config.id(),
                            purpose,
                            !directory.knownPeers().isEmpty(),
                            promotion.pending(config.id()).isPresent());
            var opener = new GroupStorage.Opener(config, budgets, listener, log, access);
            GroupStorage<KeyValueMachine> first = opener.first(directory.store());
            try (var ofStore = new CloseGuard(first.directories()::close)) {
                if (first.recovered().hole().isPresent()) journal.holes().forEach(LOG::error);
                JournalBinding binding = known.orElseGet(() -> newBinding(directory, journal));
                if (known.isEmpty() && access == StorageAccess.WRITE)
                    binding.write(directory.path());
                var storage =
                        new NodeStorage(
                                directory, binding, roster, promotion, budgets, journal, log,
                                first);
                return ofJournal.keep(ofStore.keep(storage));
            }
        }
    }

    /**
     * Supplies the groups' logs at startup. If this node's standby site was promoted to primary,
     * each consensus group's log is first changed as the promotion plan requires, and then read.
     */
    private static GroupStorage.LogSource logSource(
            PromotionState promotion, KvdConfig config, RosterFile roster, Journal journal) {
        var plain = GroupStorage.LogSource.in(journal);
        if (promotion.plan().isEmpty()) return plain;
        return (log, applied, members) -> {
            if (log.isFirst())
                promotion.carryOut(config.id(), log, config.consensus().engine(), journal, applied);
            for (Roster.Assignment replica : roster.of(config.id()).replicas()) {
                KeyspaceLocation location = replica.location();
                if (replica.log().equals(log) && location.engine().isPresent())
                    promotion.carryOut(
                            replica.id(),
                            location.group(),
                            location.engine().get(),
                            journal,
                            applied);
            }
            return plain.after(log, applied, members);
        };
    }

    /**
     * Which journal must exist at startup. If the data directory records a journal id, the journal
     * must have that id. If no id is recorded, any journal will do. The journal may be missing only
     * if no id is recorded, and the node has never met a peer or hosted a second group.
     */
    public static ExpectedJournal expectedJournal(
            Optional<JournalBinding> known, KnownPeers met, RosterFile roster) {
        if (known.isPresent()) return new ExpectedJournal.WithIdentity(known.get().journal());
        boolean isNew = met.isEmpty() && roster.directory().last().isFirst();
        return isNew ? new ExpectedJournal.MayBeMissing() : new ExpectedJournal.MustExist();
    }

    /**
     * The content for a missing file that ties the data directory to its journal. The file also
     * records the directory's status. The status is "new" if the node has never met a peer and so
     * has never voted, and "confirmed" otherwise.
     */
    private static JournalBinding newBinding(DataDirectory directory, Journal journal) {
        DataDirStatus status =
                directory.knownPeers().isEmpty()
                        ? new DataDirStatus.New()
                        : new DataDirStatus.Confirmed();
        return new JournalBinding(journal.identity(), status);
    }

    public static JournalLimits journalLimits(KvdConfig config) {
        int segmentBytes = Math.toIntExact(config.storage().journalSegmentBytes());
        return new JournalLimits(segmentBytes, Math.min(BATCH_BYTES_MAX, segmentBytes / 4));
    }

    public static RocksLimits storeLimits(KvdConfig config) {
        return new RocksLimits(
                config.storage().storeCacheBytes(),
                config.storage().storeMemtableBytes(),
                RocksLimits.DEFAULT.backgroundJobs(),
                FileDescriptorBudget.ofProcess().storeFiles(1));
    }

    /** Closes the state and the directory. The journal's thread closes the journal. */
    public void close() throws IOException {
        first.directories().close();
        directory.close();
    }
}
