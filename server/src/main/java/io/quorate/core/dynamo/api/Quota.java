package io.quorate.core.dynamo.api;

/** The most keys and bytes of a quorum keyspace; 0 for no limit. */
public record Quota(long keysMax, long bytesMax) {

    public static final Quota NONE = new Quota(0, 0);

    /** Whether a change grows a keyspace beyond this quota. Shrinking is always allowed. */
    public boolean isExceeded(RowTotals before, RowTotals after) {
        return (keysMax > 0 && after.keys() > Math.max(keysMax, before.keys()))
                || (bytesMax > 0 && after.bytes() > Math.max(bytesMax, before.bytes()));
    }
}
