package io.quorate.cli.move;

import com.fasterxml.jackson.core.JsonParseException;

import io.quorate.cli.move.source.JsonFields;
import io.quorate.client.KeyspaceState;

import java.util.Optional;

/**
 * Tells the histories of one keyspace apart, in an export and in the checkpoint of an import.
 *
 * @param epoch rises at each restore, promotion and recovery of the cluster
 * @param group changes when a quorum keyspace begins again empty
 */
record KeyspaceHistory(long epoch, long group) {

    static final String EPOCH = "epoch";
    static final String GROUP = "group";

    static KeyspaceHistory of(KeyspaceState state) {
        return new KeyspaceHistory(state.header().epoch(), state.keyspace().group());
    }

    /** Empty if a release before 0.5.0 wrote the fields. */
    static Optional<KeyspaceHistory> read(JsonFields fields) throws JsonParseException {
        return fields.has(GROUP)
                ? Optional.of(new KeyspaceHistory(fields.count(EPOCH), fields.count(GROUP)))
                : Optional.empty();
    }

    /** Whether the keyspace has lost nothing since it had the earlier history. */
    boolean continues(KeyspaceHistory earlier) {
        return equals(earlier);
    }
}
