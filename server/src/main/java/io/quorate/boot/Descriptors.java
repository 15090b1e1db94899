package io.quorate.boot;

import io.quorate.adapter.rocks.RocksLimits;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Divides the file descriptors of this process, so that each store always finds one, whatever
 * clients do. Each group and each ring has a store.
 *
 * @param all how many the process may have
 */
record Descriptors(long all) {

    /**
     * Reserved for jars, the journal, peers, snapshots, and files that are open only for a moment.
     */
    static final int OWN = 128;

    private static final int STORE_FILES_MAX = 8_192;
    private static final int STORE_PART = 5;
    private static final int HTTP_CONNECTIONS_MAX = 256;
    private static final int HTTP_PART = 20;

    /** The smallest share. With less, a part could not work. */
    private static final int SHARE_MIN = 16;

    /** New stores may take this part of all descriptors. */
    private static final int NEW_STORES_PART = 2;

    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d+)");

    static Descriptors ofProcess() {
        try {
            var limit = OPEN_FILES.matcher(Files.readString(LIMITS));
            if (limit.find()) return new Descriptors(Long.parseLong(limit.group(1)));
        } catch (IOException noProc) {
            // Without /proc, the limit is unknown.
        }
        return new Descriptors(Integer.MAX_VALUE);
    }

    /** Connections of probes, scrapes and consoles. */
    int httpConnections() {
        return share(all / HTTP_PART, HTTP_CONNECTIONS_MAX);
    }

    /** The files that so many stores may keep open together. */
    int storeFiles(int stores) {
        long needed = Math.min((long) stores * RocksLimits.STORE_FILES_USUAL, storeFilesMax());
        return share(Math.max(all / STORE_PART, needed), STORE_FILES_MAX);
    }

    /** Connections of clients, beside so many stores. */
    int clientConnections(int stores) {
        return share(all - OWN - storeFiles(stores) - httpConnections(), Integer.MAX_VALUE);
    }

    /** With so many stores, this node lets the cluster create no more. */
    int storesCreatedMax() {
        long files = Math.min(all / NEW_STORES_PART, storeFilesMax());
        return Math.clamp(files / RocksLimits.STORE_FILES_USUAL, 1, Integer.MAX_VALUE);
    }

    /** If the cluster has more stores all the same, this node opens up to so many. */
    int storesOpenedMax() {
        return Math.clamp(storeFilesMax() / RocksLimits.STORE_FILES_MIN, 1, Integer.MAX_VALUE);
    }

    /** All but a few for clients. */
    private long storeFilesMax() {
        return all - OWN - httpConnections() - 4 * SHARE_MIN;
    }

    private static int share(long wanted, int most) {
        return Math.clamp(wanted, SHARE_MIN, most);
    }
}
