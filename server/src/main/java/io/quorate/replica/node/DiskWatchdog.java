package io.quorate.replica.node;

import io.quorate.core.engine.GroupId;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Detects a disk stall: records wait for the journal, which has free space and yet makes nothing
 * durable. It does not matter which call hangs, a write, an fsync or the preallocation of a
 * segment. A disk that nobody writes to is never found to hang.
 *
 * <p>It counts checks and not time, so a process that was paused does not blame its disk.
 */
final class DiskWatchdog {

    private static final long CHECK_NANOS = 250_000_000;

    /** A second in all: thousands of ordinary fsyncs, and half of what a quorum write may take. */
    private static final int MISSED_CHECKS_MAX = 4;

    /** The last ticket of each group that waits. */
    private final SortedMap<GroupId, Long> waiting = new TreeMap<>();

    private boolean isArmed;
    private long checkNanos;
    private int missedChecks;
    private boolean isStalled;

    /** A group has given records to the journal. */
    void submitted(GroupId group, long ticket) {
        waiting.put(group, ticket);
    }

    /**
     * The journal has made a group's records durable. A disk that is as slow with each fsync stays
     * stalled.
     */
    void persisted(GroupId group, long ticket) {
        waiting.remove(group, ticket);
        if (missedChecks < MISSED_CHECKS_MAX) isStalled = false;
        restart();
    }

    /** A group has ended, so its records may never be acknowledged. */
    void remove(GroupId group) {
        waiting.remove(group);
    }

    /** Records may wait without limit while there is no space: that is a full disk. */
    void full() {
        isStalled = false;
        restart();
    }

    private void restart() {
        isArmed = false;
        missedChecks = 0;
    }

    /** Makes the check that is due. An early call does no harm. */
    void check(long nowNanos) {
        if (waiting.isEmpty()) {
            isStalled = false;
            restart();
        } else if (!isArmed || nowNanos - checkNanos >= 0) {
            if (isArmed && missedChecks < MISSED_CHECKS_MAX) missedChecks++;
            if (missedChecks == MISSED_CHECKS_MAX) isStalled = true;
            isArmed = true;
            checkNanos = nowNanos + CHECK_NANOS;
        }
    }

    /** When the next check is due. */
    long wakeNanos() {
        return isArmed ? checkNanos : Long.MAX_VALUE;
    }

    boolean isStalled() {
        return isStalled;
    }
}
