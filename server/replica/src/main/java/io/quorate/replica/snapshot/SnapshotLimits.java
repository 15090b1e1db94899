package io.quorate.replica.snapshot;

import java.util.concurrent.TimeUnit;

/**
 * Limits on snapshots.
 *
 * @param chunkBytes the size of a chunk; a few of them must not delay a heartbeat
 * @param windowChunks how many chunks a receiver requests or writes at once, which bounds the
 *     memory of both sides
 * @param bytesPerSecond how fast a member sends snapshots, to all receivers together
 * @param offerNanos a receiver that is silent for this long gets the offer again
 * @param requestNanos a chunk that does not arrive for this long is requested again
 * @param stallNanos a receiver whose sender is silent for this long accepts another offer
 * @param silenceNanos a side that receives nothing for this long gives up; received data stays on
 *     the disk
 * @param retentionNanos how long an unused snapshot is kept for the next receiver
 * @param corruptFilesMax how many files of a snapshot may arrive corrupt before the receiver gives
 *     up
 */
public record SnapshotLimits(
        int chunkBytes,
        int windowChunks,
        long bytesPerSecond,
        long offerNanos,
        long requestNanos,
        long stallNanos,
        long silenceNanos,
        long retentionNanos,
        int corruptFilesMax) {

    /** The default limits, with a transfer rate of 64 MiB per second. */
    public static SnapshotLimits defaults() {
        return atRate(64L << 20);
    }

    /** The usual limits at a given rate: chunks of 256 KiB, four at a time. */
    public static SnapshotLimits atRate(long bytesPerSecond) {
        return new SnapshotLimits(
                256 << 10,
                4,
                bytesPerSecond,
                TimeUnit.MILLISECONDS.toNanos(500),
                TimeUnit.SECONDS.toNanos(1),
                TimeUnit.SECONDS.toNanos(2),
                TimeUnit.SECONDS.toNanos(10),
                TimeUnit.SECONDS.toNanos(60),
                3);
    }

    /** Creates a rate limiter for sending snapshots. */
    public ByteRateLimiter newRate() {
        return new ByteRateLimiter(bytesPerSecond, chunkBytes);
    }
}
