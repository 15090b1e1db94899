package io.quorate.adapter.rocks;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Divides the node's file descriptors among the stores, according to how many files each store has.
 * This is needed because RocksDB limits open files only per database. One thread counts and
 * rebalances; any thread may call the other methods.
 */
final class OpenFileLimits {

    /**
     * A store's open-file limit is left unchanged if it is within 1/4 of the desired value. Small
     * changes are not worthwhile, because RocksDB writes a file at each change.
     */
    private static final int SLACK_DIVISOR = 4;

    private static final class Use {
        private final Path directory;
        private volatile int files;
        private volatile int limit;

        Use(Path directory, int limit) {
            this.directory = directory;
            this.limit = limit;
            count();
        }

        void count() {
            String[] names = directory.toFile().list();
            if (names != null) files = names.length;
        }
    }

    private volatile int max;
    private final Map<RocksStore, Use> uses = new ConcurrentHashMap<>();

    OpenFileLimits(int max) {
        this.max = max;
    }

    void limit(int all) {
        max = all;
    }

    /** The open-file limit for the next store; never below the minimum that RocksDB opens with. */
    int left() {
        return Math.max(RocksLimits.STORE_FILES_USUAL, max - files());
    }

    private int files() {
        return uses.values().stream().mapToInt(use -> use.files).sum();
    }

    void opened(RocksStore store, Path directory, int limit) {
        uses.put(store, new Use(directory, limit));
    }

    void closed(RocksStore store) {
        uses.remove(store);
    }

    void count() {
        uses.values().forEach(Use::count);
    }

    void count(RocksStore store) {
        Optional.ofNullable(uses.get(store)).ifPresent(Use::count);
    }

    /**
     * Divides the file descriptors among the stores, in proportion to their file counts. Small
     * stores are served first, and get at least a minimum. The large stores divide the rest. A
     * store's open-file limit is lowered only when descriptors are scarce.
     */
    void rebalance() {
        record Counted(RocksStore store, Use use, int files) {}
        List<Counted> stores =
                uses.entrySet().stream()
                        .map(of -> new Counted(of.getKey(), of.getValue(), of.getValue().files))
                        .sorted(Comparator.comparingInt(Counted::files))
                        .toList();
        long left = max;
        long files = stores.stream().mapToLong(Counted::files).sum();
        boolean isShort = files > left;
        int least =
                Math.clamp(
                        left / Math.max(1, stores.size()),
                        RocksLimits.STORE_FILES_MIN,
                        RocksLimits.STORE_FILES_USUAL);
        for (Counted next : stores) {
            int share = (int) Math.max(least, left * next.files / Math.max(1, files));
            left -= share;
            files -= next.files;
            int slack = share / SLACK_DIVISOR;
            boolean isTooHigh = isShort && next.use.limit > share + (share > least ? slack : 0);
            boolean isTooLow = next.use.limit < share - slack;
            if ((isTooHigh || isTooLow) && next.store.limitOpenFiles(share)) next.use.limit = share;
        }
    }
}
