package io.quorate.core.dynamo.api;

/**
 * The size limits of one member's part in a ring.
 *
 * @param pageRows the most rows of a page, which bounds the time that one step takes
 * @param pageBytes the most bytes of a page or of edits that are persisted together, unless one row
 *     is larger. A WAL entry has at most 1.5 times as many
 * @param gapsMax the number of runs in a clock above which only anti-entropy may add more, because
 *     every write copies the clock
 * @param changesBytesMax the size at which the list of writes that other replicas lack is discarded
 * @param hintBytesMax the size above which no more hints are kept
 * @param flushBytes how much is applied between two flushes, and so is replayed after a crash
 */
public record RingLimits(
        int pageRows,
        int pageBytes,
        int gapsMax,
        long changesBytesMax,
        long hintBytesMax,
        long flushBytes) {

    public static RingLimits defaults() {
        return new RingLimits(256, 1 << 20, 512, 1L << 30, 256L << 20, 16L << 20);
    }
}
