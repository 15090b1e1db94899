package io.quorate.adapter.rocks;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Divides the descriptors among the stores, by how many files each has. RocksDB has a limit only
 * for one database. One thread counts and divides; any thread may do the rest.
 */
final class OpenFiles {

    /** RocksDB takes no lower limit. */
    private static final int LIMIT_MIN = 20;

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

    private final int max;
    private final Map<RocksStore, Use> uses = new ConcurrentHashMap<>();

    OpenFiles(int max) {
        this.max = max;
    }

    /** The limit for the next store. */
    int left() {
        return Math.max(LIMIT_MIN, max - files());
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

    /** While there are descriptors for all files, no limit is lowered. */
    void divide() {
        int all = Math.max(1, files());
        uses.forEach(
                (store, use) -> {
                    int due =
                            Math.clamp(
                                    (long) max * use.files / all,
                                    LIMIT_MIN,
                                    Math.max(LIMIT_MIN, max));
                    int slack = due / SLACK_DIVISOR;
                    boolean isTooHigh = all > max && use.limit > due + slack;
                    boolean isTooLow = use.limit < due - slack;
                    if ((isTooHigh || isTooLow) && store.limitOpenFiles(due)) use.limit = due;
                });
    }
}
