package io.quorate.simulation.check;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Version;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.simulation.model.KeyspacesModel;
import io.quorate.simulation.model.StateModel;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks a node's keyspaces against the model at the node's revision: which exist, their limits,
 * their reported usage and their contents.
 */
public record KeyspaceCheck(NodeId node, KeyValueMachine state, StateModel history) {

    public void requireMatchesModel() {
        Map<Integer, KeyspacesModel.Space> spaces = history.keyspaces().at(state.revision());
        List<Keyspace> shown =
                state.keyspaces().all().stream()
                        .filter(each -> each.id() != Keyspaces.DEFAULT)
                        .toList();
        List<Keyspace> are =
                spaces.values().stream().map(each -> each.as(Keyspace.Stage.LIVE)).toList();
        InvariantViolation.require(
                shown.equals(are), "%s shows the keyspaces %s, and there are %s", node, shown, are);
        try (KeyValueView view = state.view()) {
            for (KeyspacesModel.Space space : spaces.values()) requireKeys(view, space);
        }
    }

    private void requireKeys(KeyValueView view, KeyspacesModel.Space space) {
        Map<Bytes, KeyspacesModel.Held> held = held(view, space.id());
        InvariantViolation.require(
                held.equals(space.keys()),
                "%s holds in keyspace %d %s, and not %s",
                node,
                space.id(),
                held,
                space.keys());
        for (var each : held.entrySet()) {
            Optional<Bytes> value = state.get(space.id(), each.getKey()).map(Version::value);
            InvariantViolation.require(
                    value.equals(Optional.of(each.getValue().value())),
                    "%s finds %s under %s in keyspace %d, and ranges show %s",
                    node,
                    value,
                    each.getKey(),
                    space.id(),
                    each.getValue());
        }
    }

    private static Map<Bytes, KeyspacesModel.Held> held(KeyValueView view, int keyspace) {
        Map<Bytes, KeyspacesModel.Held> held = new TreeMap<>();
        try (RangeCursor cursor = view.range(keyspace, Bytes.EMPTY, Bytes.EMPTY)) {
            for (KeyVersion each : cursor.next(Integer.MAX_VALUE, Integer.MAX_VALUE).versions()) {
                Version is = each.version();
                held.put(
                        each.key(),
                        new KeyspacesModel.Held(is.value(), is.lease(), is.createRevision()));
            }
        }
        return held;
    }

    /** No row is left of keyspaces that are gone. */
    public void requireRemoved() {
        Map<Integer, KeyspacesModel.Space> spaces = history.keyspaces().at(state.revision());
        try (KeyValueView view = state.view()) {
            for (int id : history.keyspaces().ever()) {
                InvariantViolation.require(
                        spaces.containsKey(id) || held(view, id).isEmpty(),
                        "%s has rows of keyspace %d, which is gone",
                        node,
                        id);
            }
        }
    }
}
