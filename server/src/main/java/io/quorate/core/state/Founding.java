package io.quorate.core.state;

import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.store.Family;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

/**
 * The state with which a new group begins. Every member makes the same rows from the directory, so
 * the group's keyspace exists before its first entry, and a creation cannot end half done.
 */
public final class Founding {

    private Founding() {}

    /**
     * Writes the first rows, unless the store has a state already.
     *
     * @param epoch that of group 1
     * @return false if the store cannot take them now
     */
    public static boolean found(Store store, Keyspace keyspace, long epoch) {
        if (store.get(Family.META, Digested.KEY).isPresent()) return true;
        StoreBatch batch = store.batch();
        var digest = new LiveDigest(store);
        digest.put(batch, KeyspaceRows.key(keyspace.id()), keyspace.encode());
        digest.put(batch, Rows.EPOCH_KEY, Rows.epoch(epoch));
        var version = new AgreedVersion(store, digest);
        version.raise(new Command.RaiseVersion(ClusterVersion.WITH_GROUPS));
        version.write(batch);
        digest.write(batch);
        return store.write(batch);
    }
}
