package io.quorate.core.store;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The statistics of a store's database, for metrics.
 *
 * @param families its column families
 * @param cacheBytes the size of its cache's content
 * @param flushes the number of flushes under way
 * @param compactions the number of compactions under way
 * @param isWriteStopped whether it takes no writes for now
 * @param backgroundErrors the errors of flushes and compactions
 */
public record StoreStats(
        List<Family> families,
        long cacheBytes,
        long flushes,
        long compactions,
        boolean isWriteStopped,
        long backgroundErrors) {

    /** The sum for two databases, which have the same column families and share one cache. */
    public StoreStats plus(StoreStats other) {
        return new StoreStats(
                IntStream.range(0, families.size())
                        .mapToObj(i -> families.get(i).plus(other.families.get(i)))
                        .toList(),
                Math.max(cacheBytes, other.cacheBytes),
                flushes + other.flushes,
                compactions + other.compactions,
                isWriteStopped || other.isWriteStopped,
                backgroundErrors + other.backgroundErrors);
    }

    /**
     * The size of the files that hold a consensus group's MVCC history. Old and current large
     * values share their files. So these count as far as they exceed the group's {@code liveBytes}.
     */
    public long historyBytes(long liveBytes) {
        long oldValues = Math.max(0, fileBytes("values") - liveBytes);
        return fileBytes("changes") + fileBytes("history") + oldValues;
    }

    private long fileBytes(String name) {
        return families.stream()
                .filter(family -> family.name().equals(name))
                .mapToLong(Family::fileBytes)
                .sum();
    }

    /**
     * The statistics of a column family.
     *
     * @param name the family's name, in lower case
     * @param keys the estimated number of rows
     * @param newFiles the number of level-0 files, which are not compacted yet
     * @param memtableBytes the size of data that is not in files yet
     * @param compactionPendingBytes the estimated bytes that compaction has yet to rewrite
     */
    public record Family(
            String name,
            long keys,
            long fileBytes,
            long newFiles,
            long memtableBytes,
            long compactionPendingBytes) {

        /**
         * Sums the statistics of two column families. For {@code newFiles} it takes the maximum,
         * because the family with the most unmerged files decides when writes stall.
         */
        private Family plus(Family other) {
            return new Family(
                    name,
                    keys + other.keys,
                    fileBytes + other.fileBytes,
                    Math.max(newFiles, other.newFiles),
                    memtableBytes + other.memtableBytes,
                    compactionPendingBytes + other.compactionPendingBytes);
        }
    }
}
