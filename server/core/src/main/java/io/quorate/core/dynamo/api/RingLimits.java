package io.quorate.core.dynamo.api;

/**
 * The size limits of a quorum keyspace on one member.
 *
 * @param pageRows the most rows that are read or sent together, which bounds the time of one step
 * @param pageBytes the most bytes of such a page, or of edits that are persisted together, unless
 *     one row is larger. A WAL entry holds at most 1.5 times {@code pageBytes}
 * @param gapsMax the most ranges of write ids in a version vector. The limit exists because every
 *     write copies the vector. Only anti-entropy may exceed the limit
 * @param changesBytesMax the size limit of the list of writes that other replicas lack. A list that
 *     reaches this size is discarded
 * @param hintBytesMax the size above which no more hints are kept
 * @param flushBytes the bytes written between two flushes of the store; a crash replays that much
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
