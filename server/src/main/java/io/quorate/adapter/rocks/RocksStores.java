package io.quorate.adapter.rocks;

import io.quorate.core.store.Store;
import io.quorate.core.store.StoreStats;
import io.quorate.replica.storage.StoreFactory;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** RocksDB databases, in the subdirectories of one directory. */
public final class RocksStores implements StoreFactory {

    /** Minimal limits, for opening a read-only copy to read a single row. */
    private static final RocksLimits SMALL = new RocksLimits(1L << 20, 1L << 20, 1, 16);

    private final Path root;
    private final RocksBudget budget;
    private final StoreListener listener;
    private final Queue<RocksStore> opened = new ConcurrentLinkedQueue<>();

    public RocksStores(Path root, RocksLimits limits) {
        this(root, new RocksBudget(limits), StoreListener.NONE);
    }

    /**
     * @param listener learns how long writes and flushes take
     */
    public RocksStores(Path root, RocksBudget budget, StoreListener listener) {
        this.root = root;
        this.budget = budget;
        this.listener = listener;
    }

    /**
     * The statistics of the live database; empty if none is open. That is the one that has been
     * open for longest, because an incoming state is opened beside it.
     */
    public Optional<StoreStats> stats() {
        return opened.stream().flatMap(store -> RocksStats.of(store).stream()).findFirst();
    }

    /** Whether a disk quota has stopped a database until it is reopened. Any thread may ask. */
    public boolean isStoppedByQuota() {
        return opened.stream().anyMatch(RocksStore::isStoppedByQuota);
    }

    @Override
    public Store open(String directory) throws StoreOpenException {
        RocksStore store = RocksOpener.open(root.resolve(directory), budget, listener);
        opened.removeIf(RocksStore::isClosed);
        opened.add(store);
        return store;
    }

    @Override
    public Store openReadOnly(String directory) throws StoreOpenException {
        return RocksOpener.openToRead(
                root.resolve(directory), new RocksBudget(SMALL, Runnable::run));
    }

    @Override
    public boolean checkpoint(Store store, String directory) {
        return ((RocksStore) store).checkpoint(root.resolve(directory));
    }

    /** Only SST files are immutable. They hold all the rows. */
    @Override
    public boolean isImmutable(String file) {
        return file.endsWith(".sst");
    }

    @Override
    public Optional<String> whyCorrupt(Store store) {
        return ((RocksStore) store).whyCorrupt();
    }
}
