package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.command.Version;
import io.quorate.core.state.mvcc.KeyValueView;

import java.util.Optional;

/** Reads past versions from a machine, for tests. */
public final class PastVersions {

    private PastVersions() {}

    /** The version of a key that was live at a revision. */
    public static Optional<Version> getAt(
            KeyValueMachine machine, int keyspace, Bytes key, long revision) {
        try (KeyValueView view = machine.view()) {
            return view.getAt(keyspace, key, revision);
        }
    }
}
