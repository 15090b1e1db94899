package io.quorate.replica.storage;

import io.quorate.core.store.Store;

import java.io.IOException;
import java.util.Optional;

/** Databases of which one may be written to right after it was copied, or cannot be read then. */
final class RacingStoreFactory implements StoreFactory {

    private final StoreFactory stores;
    Runnable meanwhile = () -> {};
    boolean isReadable = true;

    RacingStoreFactory(StoreFactory stores) {
        this.stores = stores;
    }

    @Override
    public Store open(String directory) throws IOException {
        return stores.open(directory);
    }

    @Override
    public Store openReadOnly(String directory) throws IOException {
        if (!isReadable) throw new IOException("too many open files");
        return stores.openReadOnly(directory);
    }

    @Override
    public boolean checkpoint(Store store, String directory) throws IOException {
        boolean isTaken = stores.checkpoint(store, directory);
        meanwhile.run();
        return isTaken;
    }

    @Override
    public boolean isImmutable(String file) {
        return stores.isImmutable(file);
    }

    @Override
    public Optional<String> whyCorrupt(Store store) {
        return stores.whyCorrupt(store);
    }
}
