package io.quorate.adapter.rocks;

import java.nio.file.Path;

/** Opens single stores, each with a budget of its own. */
public final class TestStores {

    private TestStores() {}

    public static RocksStore open(Path directory) throws StoreOpenException {
        return open(directory, RocksLimits.DEFAULT);
    }

    static RocksStore open(Path directory, RocksLimits limits) throws StoreOpenException {
        return RocksOpener.open(directory, new RocksBudget(limits), StoreListener.NONE);
    }
}
