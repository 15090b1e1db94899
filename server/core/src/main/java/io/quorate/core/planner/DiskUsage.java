package io.quorate.core.planner;

/**
 * How full the disk of a node is.
 *
 * @param freeBytes what the node may still write; 0 once it refuses writes for lack of space
 */
public record DiskUsage(long usedBytes, long freeBytes) {

    /** A disk about which nothing is known. It has room for everything. */
    public static final DiskUsage UNKNOWN = new DiskUsage(0, 1L << 52);

    /** A copy counts for the rules on disks only from this fraction of the free space on. */
    private static final int NEGLIGIBLE_DIVISOR = 1_000;

    public boolean isFull() {
        return freeBytes == 0;
    }

    /** How full the disk is, rounded down. */
    public int percent() {
        return percentWith(0);
    }

    int percentWith(long moreBytes) {
        double total = (double) usedBytes + freeBytes;
        return total == 0 ? 100 : (int) (100 * ((double) usedBytes + moreBytes) / total);
    }

    /** Whether so many bytes make no difference, as on a disk that other programs have filled. */
    boolean isNegligible(long bytes) {
        return bytes < freeBytes / NEGLIGIBLE_DIVISOR;
    }
}
