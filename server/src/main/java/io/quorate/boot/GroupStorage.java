package io.quorate.boot;

import io.quorate.adapter.rocks.RocksStores;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.core.NodeId;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Home;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Recovered;
import io.quorate.core.state.Founding;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalDamaged;
import io.quorate.replica.snapshot.StateShelf;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The opened data of one consensus group.
 *
 * @param recovered what its engine begins with
 */
record GroupStorage(
        StateShelf shelf, RocksStores stores, KeyValueMachine state, Recovered recovered) {

    /** What the journal holds of a group. */
    interface Log {

        /** For a group that is new to this node. */
        Log NONE = (_, _, members) -> Recovered.NOTHING.withMembers(members);

        /** Reads what follows a state with these members. */
        Recovered after(GroupId group, LogId applied, Members members)
                throws IOException, JournalDamaged;

        /** The log in a journal whose thread does not run yet. */
        static Log in(Journal journal, NodeId self) {
            return (group, applied, members) -> {
                if (members.isOnlyVoter(self)) journal.refuseHole();
                return journal.recovered(group, applied).withMembers(members);
            };
        }
    }

    /** The storage of group 1. */
    static GroupStorage first(Storage node) {
        return new GroupStorage(node.shelf(), node.stores(), node.state(), node.recovered());
    }

    /** Opens the data of another group, and creates its initial state if it has none. */
    static GroupStorage open(
            KvdConfig config,
            Budgets budgets,
            StoreListener listener,
            Home home,
            Route.InGroup route,
            long epoch,
            Log log)
            throws IOException, JournalDamaged {
        Path path = Roster.states(config.node().dataDir(), home.group());
        var stores = new RocksStores(path, budgets.stores(), listener);
        StateShelf shelf = StateShelf.open(Roster.open(path), stores);
        try {
            if (!Founding.found(shelf.live(), home, epoch))
                throw new IOException("the store in " + path + " takes no writes");
            var state = new KeyValueMachine(shelf.live(), budgets.shares().cache());
            Members members =
                    state.members().orElse(route.firstMembers(config.id(), config.firstMembers()));
            return new GroupStorage(
                    shelf, stores, state, log.after(home.group(), state.applied(), members));
        } catch (IOException | JournalDamaged refused) {
            shelf.close();
            throw refused;
        }
    }
}
