package io.quorate.replica.storage;

import io.quorate.core.store.Store;

import java.io.IOException;
import java.util.Optional;

/** Opens and checkpoints the state machine's databases, each in a {@link StateDisk} directory. */
public interface StoreFactory {

    /** Opens the database in a directory. An empty directory becomes a new one. */
    Store open(String directory) throws IOException;

    /** Opens a database for reads only. Its files stay unchanged. */
    Store openReadOnly(String directory) throws IOException;

    /**
     * Copies a database into a new directory, with all column families at one point in time. The
     * database stays in use. The copy shares its files, and so takes space only for what the
     * database deletes later. Returns false if there is no space.
     */
    boolean checkpoint(Store store, String directory) throws IOException;

    /** Whether a file of a database is never written to again, by its name. */
    boolean isImmutable(String file);

    /** What is wrong with an open database, as far as a full read can tell; empty if nothing is. */
    Optional<String> whyCorrupt(Store store);
}
