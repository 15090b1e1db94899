package io.quorate.boot.storage;

import io.quorate.adapter.rocks.RocksStores;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.boot.config.KvdConfig;
import io.quorate.core.CloseGuard;
import io.quorate.core.command.Route;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.table.InitialState;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.replica.dynamo.RingStore;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateDisk;
import io.quorate.replica.storage.StateKind;
import io.quorate.replica.storage.StoreFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The opened data of one group or ring.
 *
 * @param <S> what the replica reads and writes: a state machine, or the store of a ring
 * @param recovered the log and votes recovered from the journal
 */
public record GroupStorage<S>(
        StateDirectories directories, RocksStores stores, S state, RecoveredState recovered) {

    /** Reads a group's log and votes from the journal at startup. */
    public interface LogSource {

        /** An empty log, for a group that is new to this node. */
        LogSource NONE = (_, _, members) -> RecoveredState.NOTHING.withMembers(members);

        /**
         * Reads the group's log after {@code applied}, the state machine's last applied entry.
         * {@code members} is the membership as of that entry.
         */
        RecoveredState after(GroupId group, LogId applied, Members members)
                throws IOException, JournalCorruptException;

        /** The last entry that the group's log has dropped, because its store had it. */
        default long released(GroupId group) {
            return 0;
        }

        /** Throws {@link StoreDamagedException} if the node cannot wait for a store's repair. */
        default void requireRepairable(GroupId group, String damage) {}

        /** Reads logs directly from a journal, whose thread must not have started yet. */
        static LogSource in(Journal journal) {
            return (group, applied, members) ->
                    journal.recovered(group, applied).withMembers(members);
        }
    }

    /** Opens the groups and rings of one node. */
    public record Opener(
            KvdConfig config,
            ResourceBudgets budgets,
            StoreListener listener,
            LogSource log,
            StorageAccess access) {

        public Opener(
                KvdConfig config, ResourceBudgets budgets, StoreListener listener, LogSource log) {
            this(config, budgets, listener, log, StorageAccess.WRITE);
        }

        private record Loaded<S>(S state, LogId applied, Members members) {}

        private interface Loader<S> {
            Loaded<S> load(Store live) throws IOException;
        }

        /** Opens group 1, whose stores are in the directory at this path. */
        public GroupStorage<KeyValueMachine> first(Path path)
                throws IOException, JournalCorruptException {
            Loader<KeyValueMachine> loader = live -> load(live, config.firstMembers());
            return open(GroupId.FIRST, path, StateKind.KEY_VALUE, loader);
        }

        /** Opens any consensus group except group 1. Creates its initial state if missing. */
        public GroupStorage<KeyValueMachine> group(
                Roster.Assignment replica, Route.InGroup route, long epoch)
                throws IOException, JournalCorruptException {
            Path path = pathOf(replica.log());
            Loader<KeyValueMachine> loader =
                    live -> {
                        if (!InitialState.writeIfAbsent(live, replica.location(), epoch)
                                && live.damage().isEmpty())
                            throw new IOException("the store in " + path + " takes no writes");
                        return load(live, route.firstMembers(replica.id(), config.firstMembers()));
                    };
            return open(replica.log(), path, StateKind.KEY_VALUE, loader);
        }

        public GroupStorage<Store> ring(KeyspaceLocation location)
                throws IOException, JournalCorruptException {
            Loader<Store> loader =
                    live -> new Loaded<>(live, RingStore.applied(live), Members.NONE);
            return open(location.group(), pathOf(location.group()), StateKind.RING, loader);
        }

        private Path pathOf(GroupId number) {
            return RosterFile.statePath(config.node().dataDir(), number);
        }

        private Loaded<KeyValueMachine> load(Store live, Members firstMembers) {
            var state = new KeyValueMachine(live, budgets.shares().cache());
            return new Loaded<>(state, state.applied(), state.members().orElse(firstMembers));
        }

        /**
         * Opens the live store, loads its state, and reads the log that follows it. A store that is
         * too damaged for that stays {@linkplain StateDirectories#wasUnopened unopened}.
         */
        private <S> GroupStorage<S> open(GroupId group, Path path, StateKind kind, Loader<S> loader)
                throws IOException, JournalCorruptException {
            var stores = new RocksStores(path, budgets.stores(), listener);
            StateDisk disk = access.states(path);
            StoreFactory factory = access.stores(disk, stores);
            // This directory's creator may have crashed before it fsynced the parent, so do that
            // now.
            if (!group.isFirst()) access.fsync(path.toAbsolutePath().getParent());
            try {
                return load(
                        group, path, StateDirectories.open(disk, factory, kind), stores, loader);
            } catch (IOException | StoreDamagedException failure) {
                Optional<String> damage = StoreDamagedException.damageOf(failure);
                if (damage.isEmpty()) throw failure;
                // A ring has no part in a promotion, and no other group needs it.
                if (kind != StateKind.RING) log.requireRepairable(group, damage.get());
                long released = log.released(group);
                var directories =
                        StateDirectories.ofDamaged(disk, factory, kind, damage.get(), released);
                return unopened(group, directories, stores, kind, loader);
            }
        }

        /** A consensus group gets no log. A ring gets all of it, to replay it after its repair. */
        private <S> GroupStorage<S> unopened(
                GroupId group,
                StateDirectories directories,
                RocksStores stores,
                StateKind kind,
                Loader<S> loader)
                throws IOException, JournalCorruptException {
            RecoveredState recovered =
                    kind == StateKind.RING
                            ? log.after(
                                    group,
                                    RingStore.entry(directories.releasedAtStart()),
                                    Members.NONE)
                            : RecoveredState.NOTHING;
            return new GroupStorage<>(
                    directories, stores, loader.load(directories.live()).state(), recovered);
        }

        private <S> GroupStorage<S> load(
                GroupId group,
                Path path,
                StateDirectories directories,
                RocksStores stores,
                Loader<S> loader)
                throws IOException, JournalCorruptException {
            try (var guard = new CloseGuard(directories::close)) {
                Loaded<S> loaded = loader.load(directories.live());
                if (loaded.applied().index() < log.released(group)) {
                    // RocksDB takes some damage to its manifest for a torn write, and opens an
                    // older state.
                    String damage =
                            "the store in %s is damaged: it ends with entry %d, not %d"
                                    .formatted(path, loaded.applied().index(), log.released(group));
                    throw new StoreDamagedException(damage);
                }
                RecoveredState recovered = log.after(group, loaded.applied(), loaded.members());
                return guard.keep(
                        new GroupStorage<>(directories, stores, loaded.state(), recovered));
            }
        }
    }
}
