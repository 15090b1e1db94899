package io.quorate.core.state.table;

import static io.quorate.core.command.ClusterVersion.FIRST;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

/** The {@link ClusterVersion} that the cluster has agreed on in the log. */
public final class ClusterVersionTable extends SingleRowTable<Integer> {

    private static final Bytes KEY = Bytes.utf8("v");

    public ClusterVersionTable(Store store, IncrementalDigest digest) {
        super(store, digest, KEY, ClusterVersionTable::decode, RowLayout::varint, FIRST);
    }

    private static int decode(Bytes row) {
        return new RowReader(row, "the version row").intVarint();
    }

    public Outcome raise(Command.RaiseVersion raise) {
        InvariantViolation.require(
                raise.version() <= ClusterVersion.NEWEST,
                "the cluster has come to version %d, and this release knows %d: install a newer",
                raise.version(),
                ClusterVersion.NEWEST);
        if (raise.version() > now()) set(raise.version());
        return new Outcome.Nothing();
    }

    /**
     * Writes the cluster version and the store format. Each version raises the format by one, so
     * older releases refuse to open the store.
     */
    @Override
    public void write(StoreBatch batch) {
        if (!isChanged()) return;
        super.write(batch);
        int format = RowLayout.FORMAT_OF_VERSION_1 + now() - FIRST;
        batch.put(ColumnFamily.META, RowLayout.FORMAT_KEY, RowLayout.varint(format));
    }
}
