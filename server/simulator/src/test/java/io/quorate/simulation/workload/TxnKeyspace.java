package io.quorate.simulation.workload;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Compare;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Query;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.simulation.model.StateModel;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The keyspace that transactions use in one group, and the commands for its keys. A caller takes
 * the values that it expects from the true history, as if it had just read them.
 */
record TxnKeyspace(SimulatedGroup group, int number) {

    /** The name of that of group 1. Every other group has its own. */
    static final String NAME = "bank";

    /** Those that are live. */
    static List<TxnKeyspace> all(SimulatedGroups groups) {
        List<TxnKeyspace> all = new ArrayList<>();
        for (SimulatedGroup group : groups.all()) {
            StateModel state = group.world().history().state();
            state.keyspaces().at(state.revision()).values().stream()
                    .filter(space ->
                            group.id().isFirst()
                                    ? space.name().equals(NAME)
                                    : space.id() == group.keyspace())
                    .forEach(space -> all.add(new TxnKeyspace(group, space.id())));
        }
        return all;
    }

    static String text(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.UTF_8);
    }

    /** The keys with a prefix, as they are now. */
    Map<Bytes, Bytes> now(String prefix) {
        StateModel state = group.world().history().state();
        Map<Bytes, Bytes> found = new TreeMap<>();
        state.keyspaces()
                .at(state.revision())
                .get(number)
                .keys()
                .forEach((key, held) -> {
                    if (key.startsWith(Bytes.utf8(prefix))) found.put(key, held.value());
                });
        return found;
    }

    /** The keys of a folder in a node's state. */
    Map<Bytes, Bytes> in(KeyValueMachine state, String name) {
        Map<Bytes, Bytes> found = new TreeMap<>();
        Keys.Range folder = folder(name);
        try (KeyValueView view = state.view();
                RangeCursor cursor = view.range(number, folder.start(), folder.endOrEmpty())) {
            for (KeyVersion each : cursor.next(Integer.MAX_VALUE, Integer.MAX_VALUE).versions())
                found.put(each.key(), each.version().value());
        }
        return found;
    }

    Optional<String> value(String key) {
        return Optional.ofNullable(now(key).get(Bytes.utf8(key))).map(TxnKeyspace::text);
    }

    Keys.One key(String key) {
        return new Keys.One(number, Bytes.utf8(key));
    }

    /** The keys that begin with a name and a slash. */
    Keys.Range folder(String name) {
        return new Keys.Range(number, Bytes.utf8(name + "/"), Bytes.utf8(name + "0"));
    }

    static Compare absent(Keys keys) {
        return new Compare(
                keys,
                new Compare.Test.Number(Compare.Field.CREATE_REVISION, Compare.Relation.EQUAL, 0));
    }

    Compare unchanged(String key) {
        return value(key)
                .map(now ->
                        new Compare(
                                key(key),
                                new Compare.Test.Value(Compare.Relation.EQUAL, Bytes.utf8(now))))
                .orElseGet(() -> absent(key(key)));
    }

    Command.Put put(String key, String value) {
        return new Command.Put(number, Bytes.utf8(key), Bytes.utf8(value));
    }

    static Query read(Keys keys) {
        return new Query(keys, Long.MAX_VALUE, Query.Content.VALUES);
    }
}
