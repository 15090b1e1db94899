package io.quorate.replica.storage;

import io.quorate.core.InvariantViolation;
import io.quorate.core.store.OverlayStore;
import io.quorate.core.store.Store;

import java.io.IOException;
import java.util.Optional;

/**
 * Opens the live store of one group so that its writes stay in memory, for a dry run of a start. It
 * takes and installs no snapshots.
 */
public final class DryRunStores implements StoreFactory {

    /** Opens a database for reads only; empty if the directory holds none. */
    public interface Reader {
        Optional<Store> open(String directory) throws IOException;
    }

    private final StateDisk disk;
    private final StoreFactory real;
    private final Reader reader;
    private Optional<Store> stored = Optional.empty();

    /** {@code disk} shows the directories as the dry run has left them so far. */
    public DryRunStores(StateDisk disk, StoreFactory real, Reader reader) {
        this.disk = disk;
        this.real = real;
        this.reader = reader;
    }

    @Override
    public Store open(String directory) throws IOException {
        boolean isEmpty = disk.directory(directory).list().isEmpty();
        stored = isEmpty ? Optional.empty() : reader.open(directory);
        Store base = stored.orElseGet(() -> new UnopenedStore("the store is new"));
        return new OverlayStore(base, base::close);
    }

    @Override
    public Store openReadOnly(String directory) throws IOException {
        return real.openReadOnly(directory);
    }

    @Override
    public boolean checkpoint(Store store, String directory) {
        throw new InvariantViolation("a dry run takes a snapshot in " + directory);
    }

    @Override
    public boolean isImmutable(String file) {
        return real.isImmutable(file);
    }

    @Override
    public Optional<String> whyCorrupt(Store store) {
        // Only the damage that the check records in the store names its directory.
        return stored.flatMap(
                files -> real.whyCorrupt(files).map(why -> files.damage().orElse(why)));
    }
}
