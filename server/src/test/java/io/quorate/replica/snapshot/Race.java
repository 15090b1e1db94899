package io.quorate.replica.snapshot;

import io.quorate.core.store.Store;

import java.io.IOException;
import java.util.Optional;

/** Databases of which one may be written to right after it was copied, or cannot be read then. */
final class Race implements Stores {

    private final Stores stores;
    Runnable meanwhile = () -> {};
    boolean isReadable = true;

    Race(Stores stores) {
        this.stores = stores;
    }

    @Override
    public Store open(String directory) throws IOException {
        return stores.open(directory);
    }

    @Override
    public Store openToRead(String directory) throws IOException {
        if (!isReadable) throw new IOException("too many open files");
        return stores.openToRead(directory);
    }

    @Override
    public boolean checkpoint(Store store, String directory) throws IOException {
        boolean isTaken = stores.checkpoint(store, directory);
        meanwhile.run();
        return isTaken;
    }

    @Override
    public boolean isFinal(String file) {
        return stores.isFinal(file);
    }

    @Override
    public Optional<String> whyDamaged(Store store) {
        return stores.whyDamaged(store);
    }
}
