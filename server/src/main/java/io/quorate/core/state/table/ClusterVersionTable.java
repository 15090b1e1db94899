package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

/**
 * The {@link ClusterVersion} that the cluster has agreed on in the log. It has a row in META once
 * it was raised.
 */
public final class ClusterVersionTable implements StateTable {

    private static final Bytes KEY = Bytes.utf8("v");

    private final IncrementalDigest digest;
    private int committed;
    private int pending;

    /** Loads the table from a store. */
    public ClusterVersionTable(Store store, IncrementalDigest digest) {
        this.digest = digest;
        committed =
                store.get(ColumnFamily.META, KEY)
                        .map(RowLayout::version)
                        .orElse(ClusterVersion.FIRST);
        begin();
    }

    /** The version after the last batch. */
    public int version() {
        return committed;
    }

    /** The version after the earlier entries of this batch. */
    public int now() {
        return pending;
    }

    public Outcome raise(Command.RaiseVersion raise) {
        InvariantViolation.require(
                raise.version() <= ClusterVersion.NEWEST,
                "the cluster has come to version %d, and this release knows %d: install a newer",
                raise.version(),
                ClusterVersion.NEWEST);
        pending = Math.max(pending, raise.version());
        return new Outcome.Nothing();
    }

    @Override
    public void begin() {
        pending = committed;
    }

    /**
     * Writes the cluster version and the store format. Each version raises the format by one, so
     * older releases refuse to open the store.
     */
    @Override
    public void write(StoreBatch batch) {
        if (pending == committed) return;
        digest.put(batch, KEY, RowLayout.version(pending));
        batch.put(
                ColumnFamily.META,
                RowLayout.FORMAT_KEY,
                RowLayout.format(RowLayout.FORMAT_OF_VERSION_1 + pending - ClusterVersion.FIRST));
    }

    @Override
    public void commit() {
        committed = pending;
    }
}
