package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.directory.Home;
import io.quorate.core.store.Family;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

/**
 * The initial state of a new group. Every member makes the same rows from the directory, so
 * the group's keyspace exists before its first entry, and a creation cannot end half done.
 */
public final class Founding {

    /** The row with the number that the group adds to the ids of its leases and clients. */
    private static final Bytes ID_BASE_KEY = Bytes.utf8("gi");

    /** Each group draws ids from a range of its own, so an id of another group is unknown to it. */
    private static final long IDS_A_GROUP = 1L << 38;

    /** So many ranges fit below 2^52. Programs read the numbers of JSON exactly up to 2^53. */
    private static final int RANGES = 16_000;

    private Founding() {}

    /** What the state's group adds to an entry's index to make an id; 0 in group 1. */
    static long idBase(Store store) {
        return store.get(Family.META, ID_BASE_KEY).map(Rows::index).orElse(0L);
    }

    /**
     * Writes the first rows, unless the store has a state already.
     *
     * @param epoch that of group 1
     * @return false if the store cannot take them now
     */
    public static boolean found(Store store, Home home, long epoch) {
        if (store.get(Family.META, ID_BASE_KEY).isPresent()) return true;
        StoreBatch batch = store.batch();
        var digest = new LiveDigest(store);
        digest.put(batch, KeyspaceRows.key(home.keyspace().id()), home.keyspace().encode());
        long range = 1L + home.group().value() % RANGES;
        digest.put(batch, ID_BASE_KEY, Rows.index(range * IDS_A_GROUP));
        digest.put(batch, Rows.EPOCH_KEY, Rows.epoch(epoch));
        // Members create a group at different times, so its log brings each later version.
        var version = new AgreedVersion(store, digest);
        version.raise(new Command.RaiseVersion(ClusterVersion.WITH_GROUPS));
        version.write(batch);
        digest.write(batch);
        return store.write(batch);
    }
}
