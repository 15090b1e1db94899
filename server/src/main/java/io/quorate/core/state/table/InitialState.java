package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

/**
 * The initial state of a new group. Every member makes the same rows from the directory, so the
 * group's keyspace exists before its first entry, and a creation cannot end half done.
 */
public final class InitialState {

    /** The row with the number that the group adds to the ids of its leases and clients. */
    private static final Bytes ID_BASE_KEY = Bytes.utf8("gi");

    /** Each group draws ids from a range of its own, so an id of another group is unknown to it. */
    private static final long IDS_PER_GROUP = 1L << 38;

    /** So many ranges fit below 2^52. Programs read the numbers of JSON exactly up to 2^53. */
    private static final int RANGES = 16_000;

    private InitialState() {}

    /** What the state's group adds to an entry's index to make an id; 0 in group 1. */
    public static long idBase(Store store) {
        return store.get(ColumnFamily.META, ID_BASE_KEY).map(RowLayout::index).orElse(0L);
    }

    /**
     * Writes the first rows, unless the store has a state already.
     *
     * @param epoch that of group 1
     * @return false if the store cannot take them now
     */
    public static boolean writeIfAbsent(Store store, KeyspaceLocation location, long epoch) {
        if (store.get(ColumnFamily.META, ID_BASE_KEY).isPresent()) return true;
        StoreBatch batch = store.batch();
        var digest = new IncrementalDigest(store);
        digest.put(batch, KeyspaceRows.key(location.keyspace().id()), location.keyspace().encode());
        long range = 1L + location.group().value() % RANGES;
        digest.put(batch, ID_BASE_KEY, RowLayout.index(range * IDS_PER_GROUP));
        digest.put(batch, RowLayout.EPOCH_KEY, RowLayout.epoch(epoch));
        // Members create a group at different times, so its log brings each later version.
        var version = new ClusterVersionTable(store, digest);
        version.raise(new Command.RaiseVersion(ClusterVersion.WITH_GROUPS));
        version.write(batch);
        digest.write(batch);
        return store.write(batch);
    }
}
