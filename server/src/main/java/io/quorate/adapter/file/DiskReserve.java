package io.quorate.adapter.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Detects a nearly full disk, so that the node refuses writes while some space is left. The store
 * needs that space to flush and compact. Otherwise the store could neither apply committed entries
 * nor serve reads. Not thread-safe.
 */
public final class DiskReserve {

    /** The free space to reserve: enough for several flushes and a compaction between them. */
    public static final long BYTES = 128L << 20;

    /** Extra free space needed before writes resume, so that the node does not flap. */
    private static final long MARGIN_BYTES = 32L << 20;

    private static final int PIECE_BYTES = 1 << 20;

    private final LongSupplier freeBytes;
    private boolean isAvailable = true;

    DiskReserve(LongSupplier freeBytes) {
        this.freeBytes = freeBytes;
    }

    /**
     * Creates a free-space check for the file system that holds a directory.
     *
     * @param isOverQuota reports an exhausted quota that the file system's statistics do not show
     */
    public static DiskReserve of(Path directory, BooleanSupplier isOverQuota) {
        return new DiskReserve(() -> isOverQuota.getAsBoolean() ? 0 : freeBytes(directory));
    }

    /**
     * Whether a disk that counts as full has this much of its reserve left. False if it shows more
     * than the reserve, because then a hidden quota or an error has made it count as full.
     */
    public static boolean hasLeft(Path directory, long bytes) {
        long free = freeBytes(directory);
        return free >= bytes && free < BYTES + MARGIN_BYTES;
    }

    /**
     * Whether a directory has enough space to resume writes, under any kind of quota. This is slow:
     * it writes a temporary file the size of the reserve plus the margin. The bytes are random, so
     * that the file system cannot compress them.
     */
    public static boolean probeFreeSpace(Path directory) {
        var piece = new byte[PIECE_BYTES];
        ThreadLocalRandom.current().nextBytes(piece);
        try (var trial =
                FileChannel.open(directory.resolve("trial"), CREATE, WRITE, DELETE_ON_CLOSE)) {
            long at = 0;
            while (at < BYTES + MARGIN_BYTES) at += trial.write(ByteBuffer.wrap(piece), at);
            trial.force(false);
            return true;
        } catch (IOException noSpace) {
            return false;
        }
    }

    /**
     * The usable space; unlimited if the file system reports no statistics (a size of 0). Avoids
     * {@code Files.getFileStore}, which reads the mount table on each call.
     */
    private static long freeBytes(Path directory) {
        File place = directory.toFile();
        long free = place.getUsableSpace();
        return free == 0 && place.getTotalSpace() == 0 ? Long.MAX_VALUE : free;
    }

    boolean isAvailable() {
        isAvailable = freeBytes.getAsLong() >= (isAvailable ? BYTES : BYTES + MARGIN_BYTES);
        return isAvailable;
    }
}
