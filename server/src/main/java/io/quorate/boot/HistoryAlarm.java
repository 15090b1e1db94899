package io.quorate.boot;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/**
 * Warns long before old revisions (MVCC history) fill the disk. The alarm is raised when history
 * takes a quarter of the space available to it, which is its own size plus the free space. One
 * thread checks, and any thread may read the result.
 */
final class HistoryAlarm {

    private static final Logger LOG = LoggerFactory.getLogger(HistoryAlarm.class);

    static final Duration PERIOD = Duration.ofSeconds(10);

    private static final long CHECKS_A_WARNING = Duration.ofHours(1).dividedBy(PERIOD);
    private static final int PART_OF_SPACE = 4;

    /** The history size below which no warning is raised, however full the disk is. */
    private static final long HISTORY_BYTES_MIN = 32 << 20;

    private volatile boolean isRaised;
    private long checksSinceWarning = CHECKS_A_WARNING;

    /** Compares the size of all groups' history with the free space on the disk. */
    void check(long historyBytes, long freeBytes) {
        isRaised =
                historyBytes >= HISTORY_BYTES_MIN
                        && historyBytes >= (historyBytes + freeBytes) / PART_OF_SPACE;
        if (++checksSinceWarning < CHECKS_A_WARNING || !isRaised) return;
        checksSinceWarning = 0;
        LOG.warn(
                "history takes {} MiB, and the disk has {} MiB left: run 'kvctl compact' in each"
                        + " group, and keep less with --history-keep",
                historyBytes >> 20,
                freeBytes >> 20);
    }

    boolean isRaised() {
        return isRaised;
    }
}
