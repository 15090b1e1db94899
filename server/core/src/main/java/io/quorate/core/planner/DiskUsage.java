package io.quorate.core.planner;

/**
 * How full the disk of a node is.
 *
 * @param freeBytes what the node may still write; 0 once it refuses writes for lack of space
 */
public record DiskUsage(long usedBytes, long freeBytes) {

    /** The usage of a disk about which nothing is known. Such a disk is assumed to have room. */
    public static final DiskUsage UNKNOWN = new DiskUsage(0, 1L << 52);

    /**
     * A replica is negligible if it is smaller than the disk's free space divided by this number.
     * The planner's limits on disk usage do not apply to a negligible replica.
     */
    private static final int NEGLIGIBLE_DIVISOR = 1_000;

    public boolean isFull() {
        return freeBytes == 0;
    }

    /** The disk usage in percent, rounded down. */
    public int percent() {
        return percentWith(0);
    }

    int percentWith(long moreBytes) {
        double total = (double) usedBytes + freeBytes;
        return total == 0 ? 100 : (int) (100 * ((double) usedBytes + moreBytes) / total);
    }

    /**
     * Whether a replica of this size is tiny compared with the free space. The planner's limits on
     * disk usage do not apply to tiny replicas, so a disk can take them even if other programs have
     * nearly filled it.
     */
    boolean isNegligible(long bytes) {
        return bytes < freeBytes / NEGLIGIBLE_DIVISOR;
    }
}
