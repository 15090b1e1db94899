package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.AccountChange;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Query;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Route;
import io.quorate.core.command.TxnPart;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.digest.DigestScan;
import io.quorate.core.state.table.InitialState;
import io.quorate.core.store.MemoryStore;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** The states of three groups, with one keyspace each, and the commands of their transactions. */
public final class TxnGroups {

    /** What happens to a state around each entry. No test may notice it. */
    public enum Hardship {
        NONE,
        RESTART,
        REFUSED_BATCH
    }

    /** One group's state. */
    public final class Group {
        public final GroupId id;
        public final int keyspace;
        public final MemoryStore store;
        public final KeyValueMachine state;

        private Group(GroupId id, int keyspace, MemoryStore store) {
            this.id = id;
            this.keyspace = keyspace;
            this.store = store;
            this.state = new KeyValueMachine(store);
            apply(new Command.RaiseVersion(ClusterVersion.NEWEST));
        }

        public Outcome apply(Command command) {
            return apply(
                    Entry.command(1, state.applied().index() + 1, CommandCodec.encode(command)));
        }

        Outcome apply(Entry entry) {
            if (hardship == Hardship.REFUSED_BATCH) {
                store.stall(true);
                assertEquals(Optional.empty(), state.apply(List.of(entry)));
                store.stall(false);
            }
            List<Outcome> outcomes = List.of();
            while (outcomes.isEmpty()) outcomes = state.apply(List.of(entry)).orElseThrow();
            if (hardship == Hardship.RESTART) state.switchStore(store);
            try (DigestScan scan = state.view().scan()) {
                while (scan.readMore(Long.MAX_VALUE)) {}
                assertEquals(scan.digest(), state.digest());
            }
            return outcomes.getFirst();
        }

        public Optional<String> get(String key) {
            return state.get(keyspace, Bytes.utf8(key))
                    .map(its -> new String(its.value().toArray(), StandardCharsets.UTF_8));
        }

        public Command.Put put(String key, String value) {
            return new Command.Put(keyspace, Bytes.utf8(key), Bytes.utf8(value));
        }

        public Keys.One key(String key) {
            return new Keys.One(keyspace, Bytes.utf8(key));
        }

        public Keys.Range range(String start, String end) {
            return new Keys.Range(keyspace, Bytes.utf8(start), Bytes.utf8(end));
        }

        public TxnPart part(Operation... operations) {
            return new TxnPart(id, new Command.Txn(List.of(), List.of(operations), List.of()));
        }

        public TxnPart when(Compare compare, Operation... operations) {
            return new TxnPart(
                    id, new Command.Txn(List.of(compare), List.of(operations), List.of()));
        }

        /** A part that puts the key k. */
        public TxnPart writes(String value) {
            return part(put("k", value));
        }
    }

    private final Hardship hardship;
    public final Group a;
    public final Group b;
    public final Group c;

    public TxnGroups(Hardship hardship) {
        this.hardship = hardship;
        a = new Group(GroupId.FIRST, Keyspaces.DEFAULT, new MemoryStore());
        b = create("b");
        c = create("c");
    }

    private Group create(String name) {
        var route =
                new Route.InGroup(
                        EngineKind.RAFT,
                        Members.withoutAddresses(List.of(new NodeId("n1")), List.of()));
        return create(name, route);
    }

    Group create(String name, Route route) {
        a.apply(new Command.CreateRoutedKeyspace(UsersFixture.create(name), route));
        KeyspaceLocation location = a.state.directory().named(name).orElseThrow();
        var store = new MemoryStore();
        assertTrue(InitialState.writeIfAbsent(store, location, 0));
        return new Group(location.group(), location.keyspace().id(), store);
    }

    public List<Group> all() {
        return List.of(a, b, c);
    }

    /** Changes the accounts in group 1 alone. */
    public void change(AccountChange... changes) {
        for (AccountChange change : changes)
            assertEquals(new Outcome.Nothing(), a.apply(new Command.ChangeAccounts(change)));
    }

    public void copyRights(Group to) {
        to.apply(new Command.SetRights(a.state.accounts().copyFor(to.state.keyspaces()::isLive)));
    }

    public static Command.MultiTxn txn(TxnPart... parts) {
        return new Command.MultiTxn(List.of(parts));
    }

    public static Query read(Keys keys) {
        return new Query(keys, 100, Query.Content.VALUES);
    }

    public static Compare exists(Keys keys) {
        return new Compare(
                keys, new Compare.Test.Number(Compare.Field.VERSION, Compare.Relation.GREATER, 0));
    }

    public static Compare absent(Keys keys) {
        return new Compare(
                keys, new Compare.Test.Number(Compare.Field.VERSION, Compare.Relation.EQUAL, 0));
    }

    public static Outcome refused(Rejection why) {
        return new Outcome.Refused(why);
    }
}
