package io.quorate.replica.node;

import io.quorate.core.engine.GroupId;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Detects a disk stall: records are waiting, and the journal has free space but makes nothing
 * durable. The hanging call may be a write, an fsync or a segment preallocation. An idle disk is
 * never reported as stalled.
 *
 * <p>It counts missed checks and not elapsed time, so a process pause is not mistaken for a stall.
 */
final class DiskWatchdog {

    private static final long CHECK_NANOS = 250_000_000;

    /**
     * The disk counts as stalled after this many checks in a row find no completed fsync. The
     * checks take one second in total. One second is enough for thousands of ordinary fsyncs, and
     * is half the timeout of a quorum write.
     */
    private static final int MISSED_CHECKS_MAX = 4;

    /** For each group that waits for an fsync, the sequence number of its last journal write. */
    private final SortedMap<GroupId, Long> waiting = new TreeMap<>();

    private boolean isArmed;
    private long checkNanos;
    private int missedChecks;
    private boolean isStalled;

    /** Records that a group has given records to the journal, and now waits for their fsync. */
    void submitted(GroupId group, long ticket) {
        waiting.put(group, ticket);
    }

    /** Records a completed fsync. A stall ends only with an fsync that was not itself too slow. */
    void persisted(GroupId group, long ticket) {
        waiting.remove(group, ticket);
        if (missedChecks < MISSED_CHECKS_MAX) isStalled = false;
        restart();
    }

    /** Stops waiting for a removed group, whose records may never be acknowledged. */
    void remove(GroupId group) {
        waiting.remove(group);
    }

    /** Resets the watchdog while the disk is full, because waiting for space is no stall. */
    void full() {
        isStalled = false;
        restart();
    }

    private void restart() {
        isArmed = false;
        missedChecks = 0;
    }

    /**
     * Counts a missed check if writes have waited a whole check interval for an fsync. Calling this
     * method more often is harmless: it counts at most one miss per interval.
     */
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

    long wakeNanos() {
        return isArmed ? checkNanos : Long.MAX_VALUE;
    }

    boolean isStalled() {
        return isStalled;
    }
}
