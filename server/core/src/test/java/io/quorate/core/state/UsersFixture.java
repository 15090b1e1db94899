package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.TestAccounts;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Digest;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Route;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.state.digest.DigestScan;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.table.InitialState;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** The states of group 1 and of another group, which gets a copy after each change of rights. */
final class UsersFixture {

    /** One group's state. */
    static final class Group {

        final MemoryStore store = new MemoryStore();
        final List<Entry> log = new ArrayList<>();
        KeyValueMachine state = new KeyValueMachine(store);

        Outcome apply(Command command) {
            log.add(Entry.command(1, state.applied().index() + 1, CommandCodec.encode(command)));
            return state.apply(List.of(log.getLast())).orElseThrow().getFirst();
        }

        /** All rows of all families, but the one that says what is applied. */
        List<String> rows() {
            List<String> rows = new ArrayList<>();
            for (ColumnFamily family : ColumnFamily.values()) {
                try (StoreView view = store.view();
                        StoreCursor cursor =
                                view.cursor(family, Bytes.EMPTY, Bytes.wrap(new byte[] {-1, -1}))) {
                    for (; cursor.isValid(); cursor.next()) {
                        if (family == ColumnFamily.META
                                && cursor.key().equals(RowLayout.APPLIED_KEY)) continue;
                        rows.add(
                                (family + " " + hex(cursor.key()) + " " + hex(cursor.value()))
                                        .strip());
                    }
                }
            }
            return rows;
        }

        private static String hex(Bytes bytes) {
            return HexFormat.of().formatHex(bytes.toArray());
        }

        /** The digest that the rows come to. */
        Digest scanned() {
            try (DigestScan scan = state.view().scan()) {
                while (scan.readMore(Long.MAX_VALUE)) {}
                return scan.digest();
            }
        }
    }

    final Group first = new Group();
    final Group other = new Group();

    /** The keyspace of the other group. */
    final int keyspace;

    UsersFixture() {
        var route =
                new Route.InGroup(
                        EngineKind.RAFT,
                        Members.withoutAddresses(List.of(new NodeId("n1")), List.of()));
        first.apply(new Command.CreateRoutedKeyspace(create("orders"), route));
        KeyspaceLocation location = first.state.directory().locations().getFirst();
        keyspace = location.keyspace().id();
        assertTrue(InitialState.writeIfAbsent(other.store, location, 0));
        other.state = new KeyValueMachine(other.store);
    }

    static Command.CreateKeyspace create(String name) {
        return new Command.CreateKeyspace(
                name, Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
    }

    void setUpUsers() {
        change(TestAccounts.SET_UP.toArray(AccountChange[]::new));
    }

    void change(AccountChange... changes) {
        for (AccountChange change : changes) {
            assertEquals(new Outcome.Nothing(), first.apply(new Command.ChangeAccounts(change)));
        }
        other.apply(
                new Command.SetRights(
                        first.state.accounts().copyFor(other.state.keyspaces()::isLive)));
    }
}
