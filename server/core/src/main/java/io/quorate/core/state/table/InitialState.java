package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.TxnId;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.LogId;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowSource;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.Varints;

/**
 * The initial state of a new group. Every member derives the same rows from the keyspace directory.
 * So the group's keyspace exists before the first log entry, and is never half created.
 */
public final class InitialState {

    /** The key of the row that holds this group's offset for lease ids and client ids. */
    private static final Bytes ID_BASE_KEY = Bytes.utf8("gi");

    /** The key of the row that holds the revision at which the group began, unless that is 0. */
    private static final Bytes FIRST_REVISION_KEY = Bytes.utf8("gf");

    /** The key of the row with the last number that the group has given to a transaction. */
    public static final Bytes LAST_TXN_KEY = Bytes.utf8("xn");

    /** How many lease and client ids each group has. Separate ranges keep the ids unique. */
    private static final long IDS_PER_GROUP = 1L << 38;

    /**
     * Lease and client ids are split into this many ranges, and each group uses one range. With
     * this many ranges, all ids stay below 2^52, so JSON numbers hold them exactly.
     */
    private static final int RANGES = 16_000;

    private InitialState() {}

    /** The base added to a log index to form a lease or client id; 0 in group 1. */
    public static long idBase(Store store) {
        return RowLayout.number(store, ID_BASE_KEY);
    }

    static boolean isOfFirstGroup(RowSource store) {
        return store.get(ColumnFamily.META, ID_BASE_KEY).isEmpty();
    }

    /** The number of the group's range of ids, from 1 on; 0 in group 1. */
    public static long idRange(Store store) {
        return idBase(store) / IDS_PER_GROUP;
    }

    /** The revision at which the group began. */
    public static long firstRevision(Store store) {
        return RowLayout.number(store, FIRST_REVISION_KEY);
    }

    /**
     * Writes a new group's initial rows, unless the store already has a state.
     *
     * @param epoch group 1's count of restores and disaster failovers; the new group begins with it
     * @return false if the store cannot accept the write now
     */
    public static boolean writeIfAbsent(Store store, KeyspaceLocation location, long epoch) {
        if (store.meta(ID_BASE_KEY).isPresent()) return true;
        StoreBatch batch = store.batch();
        var digest = new IncrementalDigest(store);
        digest.put(
                batch, KeyspaceTable.key(location.keyspace().id()), location.keyspace().encode());
        long range = 1L + location.group().value() % RANGES;
        digest.put(batch, ID_BASE_KEY, RowLayout.eightBytes(range * IDS_PER_GROUP));
        digest.put(batch, RowLayout.EPOCH_KEY, RowLayout.eightBytes(epoch));
        long first = location.firstRevision();
        if (first != 0) {
            digest.put(batch, FIRST_REVISION_KEY, RowLayout.eightBytes(first));
            batch.put(ColumnFamily.META, RevisionJumps.KEY, RevisionJumps.encodeOnly(0, first));
            new RowLayout.Applied(LogId.NONE, first).write(batch);
        }
        // Members create a group at different times, but must get identical states. So every new
        // group starts at a fixed cluster version, and an entry in its log raises that later.
        var version = new ClusterVersionTable(store, digest);
        version.raise(new Command.RaiseVersion(ClusterVersion.WITH_GROUPS));
        version.write(batch);
        var load = new LoadTable(store, digest);
        location.initialLoad()
                .ifPresent(its -> load.update(LoadProgress.atStart(its.source(), its.base())));
        load.write(batch);
        if (location.generation() > 0) skipLostHistory(location, store, digest, batch);
        digest.write(batch);
        return store.write(batch);
    }

    /**
     * Begins above the ids and transaction numbers of a group's lost history. That history counts
     * as compacted, so a watch from it ends.
     */
    private static void skipLostHistory(
            KeyspaceLocation start, Store store, IncrementalDigest digest, StoreBatch batch) {
        long revision = start.firstRevision();
        var history = new CompactionTable(store);
        history.compact(new Command.Compact(revision), revision);
        history.write(batch);
        digest.put(batch, LastPromotion.KEY, new LastPromotion(revision, 0, 0).encode());
        Bytes lastTxn =
                new RowWriter(Varints.BYTES_MAX)
                        .varint(TxnId.firstNumberOf(start.generation()))
                        .done();
        digest.put(batch, LAST_TXN_KEY, lastTxn);
    }
}
