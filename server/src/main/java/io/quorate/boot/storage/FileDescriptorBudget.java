package io.quorate.boot.storage;

import io.quorate.adapter.rocks.RocksLimits;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Divides the process's limit on open files, so that client connections can never starve the
 * stores. Each group and each ring has a store.
 */
public record FileDescriptorBudget(long limit) {

    private static final int RESERVED_MIN = 128;

    /**
     * Enough for the most members. Each takes four connections, two of them for forwarded calls.
     */
    private static final int RESERVED_MAX = 512;

    private static final int RESERVED_DIVISOR = 16;
    private static final int STORE_FILES_MAX = 8_192;
    private static final int STORE_DIVISOR = 5;
    private static final int HTTP_CONNECTIONS_MAX = 256;
    private static final int HTTP_DIVISOR = 20;

    /** The fewest descriptors that any consumer gets. With fewer, it could not work. */
    private static final int SHARE_MIN = 16;

    /** A new keyspace is refused if the stores would need over 1/2 of the file descriptors. */
    private static final int NEW_STORES_DIVISOR = 2;

    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d+)");

    static FileDescriptorBudget ofProcess() {
        try {
            var limit = OPEN_FILES.matcher(Files.readString(LIMITS));
            if (limit.find()) return new FileDescriptorBudget(Long.parseLong(limit.group(1)));
        } catch (IOException noProc) {
            // Without /proc, the limit is unknown.
        }
        return new FileDescriptorBudget(Integer.MAX_VALUE);
    }

    /** The descriptors kept for jars, the journal, peers, snapshots and briefly opened files. */
    int reserved() {
        return Math.clamp(limit / RESERVED_DIVISOR, RESERVED_MIN, RESERVED_MAX);
    }

    /** The limit on HTTP connections: probes, scrapes and consoles. */
    public int httpConnections() {
        return share(limit / HTTP_DIVISOR, HTTP_CONNECTIONS_MAX);
    }

    /** The total limit on open files for this many stores. */
    public int storeFiles(int stores) {
        long needed = Math.min((long) stores * RocksLimits.STORE_FILES_USUAL, storeFilesMax());
        return share(Math.max(limit / STORE_DIVISOR, needed), STORE_FILES_MAX);
    }

    /** The limit on client connections, given this number of stores. */
    public int clientConnections(int stores) {
        return share(
                limit - reserved() - storeFiles(stores) - httpConnections(), Integer.MAX_VALUE);
    }

    /** The most stores (one per group) up to which this node creates new groups. */
    public int storesCreatedMax() {
        long files = Math.min(limit / NEW_STORES_DIVISOR, storeFilesMax());
        return Math.clamp(files / RocksLimits.STORE_FILES_USUAL, 1, Integer.MAX_VALUE);
    }

    /**
     * The most stores (one per group) that this node opens. This is higher than the limit for
     * creating groups, {@link #storesCreatedMax}, because the existing groups may already exceed
     * that limit.
     */
    public int storesOpenedMax() {
        return Math.clamp(storeFilesMax() / RocksLimits.STORE_FILES_MIN, 1, Integer.MAX_VALUE);
    }

    /** The most file descriptors that stores may use. This leaves only a few for clients. */
    private long storeFilesMax() {
        return limit - reserved() - httpConnections() - 4 * SHARE_MIN;
    }

    private static int share(long wanted, int max) {
        return Math.clamp(wanted, SHARE_MIN, max);
    }
}
