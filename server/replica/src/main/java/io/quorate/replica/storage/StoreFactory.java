package io.quorate.replica.storage;

import io.quorate.core.store.Store;

import java.io.IOException;
import java.util.Optional;

/** Opens and checkpoints the state machine's databases, each in a {@link StateDisk} directory. */
public interface StoreFactory {

    /** Opens the database in a directory. Creates a new database if the directory is empty. */
    Store open(String directory) throws IOException;

    /** Opens a database for reads only. Its files stay unchanged. */
    Store openReadOnly(String directory) throws IOException;

    /**
     * Copies a database into a new directory, with all column families at one point in time. The
     * database stays in use. The copy shares the database's files, so it takes extra space only for
     * files that the database later deletes. Returns false if the disk has no space.
     */
    boolean checkpoint(Store store, String directory) throws IOException;

    /** Whether the database file with this name never changes once it is written. */
    boolean isImmutable(String file);

    /** What is wrong with an open database, as far as a full read can tell; empty if nothing is. */
    Optional<String> whyCorrupt(Store store);
}
