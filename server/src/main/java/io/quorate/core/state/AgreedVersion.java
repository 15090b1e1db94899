package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.store.Family;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

/**
 * The {@link ClusterVersion} that the cluster has agreed on in the log. It has a row in META once
 * it was raised.
 */
final class AgreedVersion implements StateTable {

    private static final Bytes KEY = Bytes.utf8("v");

    private final LiveDigest digest;
    private int committed;
    private int pending;

    /** Loads the table from a store. */
    AgreedVersion(Store store, LiveDigest digest) {
        this.digest = digest;
        committed = store.get(Family.META, KEY).map(Rows::version).orElse(ClusterVersion.FIRST);
        begin();
    }

    /** The version after the last batch. */
    int version() {
        return committed;
    }

    Outcome raise(Command.RaiseVersion raise) {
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
     * Each version raises the format by one, so releases that do not know it refuse to open the
     * store.
     */
    @Override
    public void write(StoreBatch batch) {
        if (pending == committed) return;
        digest.put(batch, KEY, Rows.version(pending));
        batch.put(
                Family.META,
                Rows.FORMAT_KEY,
                Rows.format(Rows.FORMAT_OF_VERSION_1 + pending - ClusterVersion.FIRST));
    }

    @Override
    public void commit() {
        committed = pending;
    }
}
