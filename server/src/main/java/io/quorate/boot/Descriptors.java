package io.quorate.boot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Divides the file descriptors of this process, so that the store always finds one, whatever
 * clients do.
 *
 * @param storeFiles files that the stores of all groups may keep open
 * @param httpConnections connections of probes, scrapes and consoles
 * @param clientConnections connections of clients
 */
record Descriptors(int storeFiles, int httpConnections, int clientConnections) {

    /**
     * Reserved for jars, the journal, peers, snapshots, and files that are open only for a moment.
     */
    private static final int OWN = 128;

    private static final int STORE_FILES_MAX = 8_192;
    private static final int STORE_PART = 5;
    private static final int HTTP_CONNECTIONS_MAX = 256;
    private static final int HTTP_PART = 20;

    /** The least share. With less, a part could not work. */
    private static final int SHARE_MIN = 16;

    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d+)");

    /** The shares of this process. */
    static Descriptors ofProcess() {
        try {
            var limit = OPEN_FILES.matcher(Files.readString(LIMITS));
            if (limit.find()) return of(Long.parseLong(limit.group(1)));
        } catch (IOException noProc) {
            // Without /proc, the limit is unknown.
        }
        return of(Integer.MAX_VALUE);
    }

    /** The shares if the process may have this many. */
    static Descriptors of(long all) {
        int storeFiles = share(all / STORE_PART, STORE_FILES_MAX);
        int http = share(all / HTTP_PART, HTTP_CONNECTIONS_MAX);
        return new Descriptors(
                storeFiles, http, share(all - OWN - storeFiles - http, Integer.MAX_VALUE));
    }

    private static int share(long wanted, int most) {
        return Math.clamp(wanted, SHARE_MIN, most);
    }
}
