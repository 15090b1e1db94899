package io.quorate.core.dynamo;

/** Counts what goes into one page. The first row always fits. */
public final class Allowance {

    private final int rowsMax;
    private final int bytesMax;
    private int rows;
    private long bytes;

    public Allowance(RingLimits limits) {
        this(limits, limits.pageRows());
    }

    /** For a page that may have to be shorter than the limits allow. */
    public Allowance(RingLimits limits, int rowsMax) {
        this.rowsMax = Math.min(rowsMax, limits.pageRows());
        this.bytesMax = limits.pageBytes();
    }

    /** Whether a row of this size still belongs to the page. */
    public boolean takes(int rowBytes) {
        rows++;
        bytes += rowBytes;
        return rows == 1 || (rows <= rowsMax && bytes <= bytesMax);
    }
}
