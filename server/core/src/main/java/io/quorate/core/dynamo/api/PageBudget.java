package io.quorate.core.dynamo.api;

/** Limits the rows and bytes of one page. The first row always fits. */
public final class PageBudget {

    private final RingLimits limits;
    private long rowsWanted;
    private int rows;
    private long bytes;

    public PageBudget(RingLimits limits) {
        this(limits, limits.pageRows());
    }

    public PageBudget(RingLimits limits, int rowsWanted) {
        this.rowsWanted = rowsWanted;
        this.limits = limits;
    }

    /** Counts a row of this size, and returns whether it fits the page. */
    public boolean tryAdd(int rowBytes) {
        rows++;
        bytes += rowBytes;
        if (rows == 1) return true;
        return rows <= Math.min(rowsWanted, limits.pageRows()) && bytes <= limits.pageBytes();
    }

    /**
     * Stops counting the last row, such as a tombstone, toward the caller's row limit. It still
     * counts toward the page's size limits.
     */
    public void skipLastRow() {
        rowsWanted++;
    }
}
