package io.quorate.adapter.rocks;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Divides the file descriptors among the stores, by how many files each has. RocksDB has a limit
 * only for one database. One thread counts and divides; any thread may do the rest.
 */
final class OpenFileLimits {

    /** A limit stays while it is off by less than this part, because a change writes a file. */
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

    /** The limit for the next store. RocksDB opens none with less than the usual. */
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
     * While there are descriptors for all files, no limit is lowered. The smallest stores come
     * first, because what they get beyond their part is taken from the others.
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
