package io.quorate.boot.storage;

import io.quorate.adapter.rocks.RocksStores;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.boot.config.KvdConfig;
import io.quorate.core.NodeId;
import io.quorate.core.command.Route;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.table.InitialState;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.storage.StateDirectories;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The opened data of one consensus group.
 *
 * @param recovered what its engine begins with
 */
public record GroupStorage(
        StateDirectories directories,
        RocksStores stores,
        KeyValueMachine state,
        RecoveredState recovered) {

    /** What the journal holds of a group. */
    public interface LogSource {

        /** For a group that is new to this node. */
        LogSource NONE = (_, _, members) -> RecoveredState.NOTHING.withMembers(members);

        /** Reads what follows a state with these members. */
        RecoveredState after(GroupId group, LogId applied, Members members)
                throws IOException, JournalCorruptException;

        /** The log in a journal whose thread does not run yet. */
        static LogSource in(Journal journal, NodeId self) {
            return (group, applied, members) -> {
                if (members.isOnlyVoter(self)) journal.requireNoHole();
                return journal.recovered(group, applied).withMembers(members);
            };
        }
    }

    /** The storage of group 1. */
    public static GroupStorage first(NodeStorage node) {
        return new GroupStorage(node.directories(), node.stores(), node.state(), node.recovered());
    }

    /** Opens the data of another group, and creates its initial state if it has none. */
    public static GroupStorage open(
            KvdConfig config,
            ResourceBudgets budgets,
            StoreListener listener,
            KeyspaceLocation home,
            Route.InGroup route,
            long epoch,
            LogSource log)
            throws IOException, JournalCorruptException {
        Path path = RosterFile.statePath(config.node().dataDir(), home.group());
        var stores = new RocksStores(path, budgets.stores(), listener);
        StateDirectories directories = StateDirectories.open(RosterFile.openStates(path), stores);
        try {
            if (!InitialState.writeIfAbsent(directories.live(), home, epoch))
                throw new IOException("the store in " + path + " takes no writes");
            var state = new KeyValueMachine(directories.live(), budgets.shares().cache());
            Members members =
                    state.members().orElse(route.firstMembers(config.id(), config.firstMembers()));
            return new GroupStorage(
                    directories, stores, state, log.after(home.group(), state.applied(), members));
        } catch (IOException | JournalCorruptException refused) {
            directories.close();
            throw refused;
        }
    }
}
