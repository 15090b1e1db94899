package io.quorate.boot.inspect;

import io.quorate.adapter.file.DryRunDisk;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.api.inspect.Inspection;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.recovery.GroupLog;
import io.quorate.boot.storage.DataDirectory;
import io.quorate.boot.storage.GroupStorage;
import io.quorate.boot.storage.JournalBinding;
import io.quorate.boot.storage.KnownPeers;
import io.quorate.boot.storage.MemoryBudget;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.boot.storage.PromotionFile;
import io.quorate.boot.storage.RemovalFile;
import io.quorate.boot.storage.ResourceBudgets;
import io.quorate.boot.storage.RosterFile;
import io.quorate.boot.storage.StorageAccess;
import io.quorate.core.CloseGuard;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.Store;
import io.quorate.replica.dynamo.RingStore;
import io.quorate.replica.journal.ExpectedJournal;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.journal.JournalVersionException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads the small files, the journal and each store of a data directory, in a dry run. Unlike a
 * start, it goes on after damage, and leaves unknown only what depends on the damaged part.
 */
final class ReplicaReader {

    private static final int PAGE_BYTES = 4 << 20;

    private final KvdConfig config;
    private final boolean knowsOwner;
    private final Obstacles obstacles;
    private final Inspection inspection;
    private final Path path;
    private Optional<Journal> journal = Optional.empty();

    /** The logs that were read from the journal. */
    private final Set<GroupId> readLogs = new TreeSet<>();

    /** {@code knowsOwner} says whether {@code config} has the directory's node and engine. */
    ReplicaReader(KvdConfig config, boolean knowsOwner, Obstacles obstacles) {
        this.config = config;
        this.knowsOwner = knowsOwner;
        this.obstacles = obstacles;
        this.inspection = obstacles.inspection();
        this.path = config.node().dataDir();
    }

    /** The directory of a replica's store, relative to the data directory. */
    static String storeOf(Roster.Assignment replica) {
        return RosterFile.statePath(Path.of(""), replica.log()).toString();
    }

    void read() throws IOException {
        var peers = obstacles.attempt(() -> KnownPeers.read(path));
        var removal = obstacles.attempt(() -> RemovalFile.read(path));
        var binding = obstacles.attempt(() -> JournalBinding.read(path));
        var roster = obstacles.attempt(() -> RosterFile.read(path, config.id()));
        var promotion = obstacles.attempt(() -> PromotionFile.read(path));
        peers.ifPresent(knownPeers -> inspection.hasMetPeers(!knownPeers.isEmpty()));
        binding.flatMap(inner -> inner).ifPresent(bound -> inspection.status(bound.status()));
        if (knowsOwner && promotion.isPresent())
            inspection.fenced(
                    promotion.get().plan().filter(it -> !it.includes(config.id())).isPresent());

        ExpectedJournal expected =
                peers.isPresent() && binding.isPresent() && roster.isPresent()
                        ? NodeStorage.expectedJournal(binding.get(), peers.get(), roster.get())
                        : binding.flatMap(inner -> inner)
                                .<ExpectedJournal>map(
                                        bound -> new ExpectedJournal.WithIdentity(bound.journal()))
                                .orElseGet(ExpectedJournal.MustExist::new);
        Optional<RosterFile> own = roster.filter(_ -> knowsOwner);
        journal = obstacles.attempt(() -> openJournal(expected, own));
        var budgets = ResourceBudgets.of(config, MemoryBudget.ofProcess());
        try {
            journal.ifPresent(journal -> inspection.journal(journal.holes(), journal.warnings()));
            var opener =
                    new GroupStorage.Opener(
                            config, budgets, StoreListener.NONE, new Logs(), StorageAccess.DRY_RUN);
            Inspection.Replica first = inspection.addGroup(GroupId.FIRST);
            first.keyspaces(List.of(Keyspaces.DEFAULT_NAME));
            Members members =
                    obstacles.attempt(() -> readFirst(opener, first)).orElse(Members.NONE);
            removal.ifPresent(epoch -> inspection.removed(isRemoved(epoch, members)));
            if (own.isPresent()) readOthers(opener, own.get());
        } finally {
            budgets.stores().stopThreads();
            if (journal.isPresent()) journal.get().close();
        }
    }

    /** A recovery that keeps a removed node begins an epoch, and undoes the removal. */
    private boolean isRemoved(OptionalLong inEpoch, Members members) {
        if (knowsOwner && members.isRemoved(config.id())) return true;
        boolean isMember = members.find(config.id()).isPresent();
        return inEpoch.isPresent() && !(isMember && members.epoch() > inEpoch.getAsLong());
    }

    private Journal openJournal(ExpectedJournal expected, Optional<RosterFile> roster)
            throws IOException, JournalCorruptException, JournalVersionException {
        var disk = DryRunDisk.open(path.resolve(DataDirectory.JOURNAL), Long.MAX_VALUE);
        Journal opened =
                Journal.openWithDamagedEnd(disk, NodeStorage.journalLimits(config), expected);
        try (var guard = new CloseGuard(opened::close)) {
            if (roster.isPresent()) opened.registerGroups(roster.get().of(config.id()));
            return guard.keep(opened);
        }
    }

    /** The journal's logs. A log that cannot be read leaves its group's store readable. */
    private final class Logs implements GroupStorage.LogSource {

        @Override
        public RecoveredState after(GroupId group, LogId applied, Members members) {
            Optional<RecoveredState> found =
                    journal.flatMap(
                            journal -> obstacles.attempt(() -> journal.recovered(group, applied)));
            if (found.isPresent()) readLogs.add(group);
            return found.orElse(RecoveredState.NOTHING).withMembers(members);
        }

        @Override
        public long released(GroupId group) {
            return journal.map(journal -> journal.releasedIndex(group)).orElse(0L);
        }
    }

    /** Reads group 1, and returns the cluster's members; empty ones if they are unknown. */
    private Members readFirst(GroupStorage.Opener opener, Inspection.Replica facts)
            throws IOException, JournalCorruptException {
        Path store = path.resolve(DataDirectory.STORE);
        if (!Files.isDirectory(store)) {
            facts.storeDamage(Optional.of("the store in " + store + " is missing"));
            return Members.NONE;
        }
        GroupStorage<KeyValueMachine> first = opener.first(store);
        try (var directories = first.directories()) {
            // Where a log ends depends on its engine.
            if (knowsOwner) facts.member(config.id(), config.consensus().engine());
            else readLogs.remove(GroupId.FIRST);
            Members members = describe(GroupId.FIRST, config.consensus().engine(), first, facts);
            if (!directories.wasUnopened()) {
                inspection.clusterVersion(first.state().clusterVersion());
                facts.keyspaces(keyspacesOf(first.state()));
            }
            return members;
        }
    }

    /** The keyspaces in group 1's store, and those that later entries of its log would create. */
    private Set<String> keyspacesOf(KeyValueMachine first)
            throws IOException, JournalCorruptException {
        Set<String> names = new TreeSet<>();
        first.keyspaces().all().stream().map(Keyspace::name).forEach(names::add);
        long next = first.applied().index() + 1;
        while (journal.isPresent()) {
            List<Entry> page = journal.get().read(GroupId.FIRST, next, Long.MAX_VALUE, PAGE_BYTES);
            if (page.isEmpty()) break;
            for (Entry entry : page) {
                if (entry.kind() != Entry.Kind.COMMAND) continue;
                Command command = CommandCodec.decode(entry.payload());
                if (command instanceof Command.By by) command = by.command();
                if (command instanceof Command.CreateKeyspace create) names.add(create.name());
            }
            next = page.getLast().index() + 1;
        }
        names.removeIf(name -> first.directory().named(name).isPresent());
        return names;
    }

    private void readOthers(GroupStorage.Opener opener, RosterFile roster) {
        for (Roster.Assignment replica : roster.of(config.id()).replicas()) {
            GroupId group = replica.location().group();
            boolean isRing = replica.location().ring().isPresent();
            Inspection.Replica facts =
                    isRing ? inspection.addQuorumKeyspace(group) : inspection.addGroup(group);
            facts.keyspaces(List.of(replica.location().keyspace().name()));
            obstacles.attempt(storeOf(replica), () -> readOther(opener, roster, replica, facts));
        }
        inspection.markListsAllReplicas();
    }

    /** Reads a replica, and returns its group's members; empty ones for a quorum keyspace. */
    private Members readOther(
            GroupStorage.Opener opener,
            RosterFile roster,
            Roster.Assignment replica,
            Inspection.Replica facts)
            throws IOException, JournalCorruptException {
        if (replica.location().route() instanceof Route.InGroup route) {
            facts.member(replica.id(), route.engine());
            GroupStorage<KeyValueMachine> group =
                    opener.group(replica, route, roster.firstEpoch(route));
            try (var _ = group.directories()) {
                return describe(replica.log(), route.engine(), group, facts);
            }
        }
        GroupStorage<Store> ring = opener.ring(replica.location());
        try (var directories = ring.directories()) {
            facts.storeDamage(directories.whyCorrupt());
            if (!directories.wasUnopened()) facts.applied(RingStore.applied(ring.state()).index());
            if (readLogs.contains(replica.log()))
                facts.hasHole(ring.recovered().hole().isPresent());
            return Members.NONE;
        }
    }

    private Members describe(
            GroupId log,
            EngineKind engine,
            GroupStorage<KeyValueMachine> group,
            Inspection.Replica facts) {
        facts.storeDamage(group.directories().whyCorrupt());
        if (group.directories().wasUnopened()) return Members.NONE;
        long applied = group.state().applied().index();
        facts.applied(applied);
        facts.revision(group.state().revision());
        var found = new GroupLog(log, engine, group.recovered());
        facts.members(found.newestMembers());
        if (readLogs.contains(log)) {
            LogId last = found.end();
            long learned = group.recovered().acceptedRounds().learned();
            facts.log(last, Math.max(applied, Math.min(learned, last.index())));
            facts.hasHole(group.recovered().hole().isPresent());
        }
        return found.newestMembers();
    }
}
