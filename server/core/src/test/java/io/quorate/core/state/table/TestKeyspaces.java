package io.quorate.core.state.table;

import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Usage;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.Optional;

/** Keyspaces of any number, made in a store before there is a machine on it. */
public final class TestKeyspaces {

    private TestKeyspaces() {}

    /** Makes them, without limits, so that a crash finds them. */
    public static void createIn(Store store, int... ids) {
        StoreBatch batch = store.batch();
        var digest = new IncrementalDigest(store);
        for (int id : ids) {
            var keyspace =
                    new Keyspace(
                            id,
                            id == Keyspaces.DEFAULT ? Keyspaces.DEFAULT_NAME : "k" + id,
                            0,
                            Keyspace.Replication.CONSENSUS,
                            KeyspaceLimits.NONE,
                            Usage.NONE,
                            Keyspace.Stage.LIVE);
            batch.put(ColumnFamily.META, KeyspaceTable.key(id), keyspace.encode());
            digest.replaced(
                    KeyspaceTable.key(id), Optional.empty(), Optional.of(keyspace.encode()));
        }
        digest.write(batch);
        if (!store.write(batch) || !store.flush()) {
            throw new IllegalStateException("a fresh store takes nothing");
        }
    }
}
