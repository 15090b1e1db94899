package io.quorate.core.dynamo.api;

/** Limits the rows and bytes of one page. The first row always fits. */
public final class PageBudget {

    private final int rowsMax;
    private final int bytesMax;
    private long rowsWanted;
    private int rows;
    private long bytes;

    public PageBudget(RingLimits limits) {
        this(limits, limits.pageRows());
    }

    /** For a page that may have to be shorter than the limits allow. */
    public PageBudget(RingLimits limits, int rowsWanted) {
        this.rowsWanted = rowsWanted;
        this.rowsMax = limits.pageRows();
        this.bytesMax = limits.pageBytes();
    }

    /** Whether a row of this size still belongs to the page. */
    public boolean tryAdd(int rowBytes) {
        rows++;
        bytes += rowBytes;
        return rows == 1 || (rows <= Math.min(rowsWanted, rowsMax) && bytes <= bytesMax);
    }

    /** The last row was none of those that are wanted. It counts only toward the limits. */
    public void skipLastRow() {
        rowsWanted++;
    }
}
